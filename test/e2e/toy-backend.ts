import { once } from 'node:events';
import { join } from 'node:path';
import { destination, pino } from 'pino';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { startWebServer } from '../../electron/web/web-server.ts';
import { createWorkbench } from '../../electron/backend/workbench.ts';
import { toy } from '../toy/toy.ts';

/** The real backend, as `quorate serve` runs it, but with only the toy recipe and its image folder. */
const workbench = createWorkbench({
  recipes: new Map([[toy.info.kind, toy]]),
  resourcesFolder: join(packageRoot, 'test', 'toy'),
});
const folder = join(packageRoot, 'dist', 'renderer');
const server = await startWebServer({
  handlers: workbench.handlers,
  rendererFolder: folder,
  port: 0,
  log: pino(destination(2)),
});
console.info(server.url);
await once(process, 'SIGTERM');
await server.close();
await workbench.close();
