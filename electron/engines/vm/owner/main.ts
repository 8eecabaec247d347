import { rmSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { findAccelerator, type Accelerator } from '../accelerator.ts';
import { imageFolder, imagesWithDisks, kitFolder, socketName } from '../folders.ts';
import { Commands } from './commands.ts';
import { Events } from './events.ts';
import { Files } from './files.ts';
import { serveApi } from './http-server.ts';
import { openKeys } from './keys.ts';
import { Networks } from './networks.ts';
import { Nodes } from './nodes.ts';
import { routesOf } from './routes.ts';
import { SavedNodes } from './saved-nodes.ts';
import { StoppedFiles } from './stopped-files.ts';
import { Volumes } from './volumes.ts';

/**
 * The entry point of the owner process, the daemon that runs all virtual machines:
 * `vm-owner.js STATE CACHE BUILT-AT BUILD`. It serves the Docker API on a socket in the folder STATE, and holds the
 * software switches and the connections to the machines. It exits when no machine runs and no client is connected. If
 * it is killed, the machines keep running, and the next client starts it again.
 */
const [, , state = '', cache = '', builtAt = '', build = ''] = process.argv;
/** The interval between checks of whether this process is still needed. */
const idleCheckIntervalMs = 5000;

process.umask(0o077);
await mkdir(state, { recursive: true });
// All paths are relative to this folder, since socket paths are limited to 107 bytes.
process.chdir(state);

const folders = { state, cache };
const kit = kitFolder(folders);
let accelerator: Promise<Accelerator> | null = null;
const events = new Events();
const saved = new SavedNodes();
const networks: Networks = new Networks(events, (network) => listNodeNames((node) => node.uses(network)));
const volumes: Volumes = new Volumes((volume) =>
  listNodeNames(({ stored }) => stored.volumes.some(({ name }) => name === volume)),
);
const nodes = new Nodes({
  events,
  networks,
  volumes,
  saved,
  kit,
  keys: await openKeys('keys.json'),
  accelerator: () => (accelerator ??= findAccelerator(kit)),
  imageFolder: (tag) => imageFolder(folders, tag),
});
const listNodeNames = (isUser: (node: Nodes['all'][number]) => boolean) =>
  nodes.all.filter(isUser).map(({ stored }) => stored.name);

await Promise.all([networks.open(), volumes.open(), saved.open()]);
await nodes.open();

const commands = new Commands();
const files = new Files(new StoppedFiles());
const routes = routesOf({
  commands,
  events,
  files,
  networks,
  nodes,
  saved,
  volumes,
  imageTags: () => imagesWithDisks(folders),
  version: { build, builtAt: Number(builtAt) },
  quit,
});
const server = serveApi(routes, (id, socket, accept) => commands.start(id, socket, accept));
await rm(socketName, { force: true });
server.listen(socketName);

setInterval(() => {
  server.getConnections((_error, count) => {
    if (count === 0 && nodes.all.every(({ machine }) => machine === null)) quit();
  });
}, idleCheckIntervalMs);

function quit(): void {
  rmSync(socketName, { force: true });
  process.exit(0);
}
