import { linkSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { isSocketListening } from '../../lib/socket-listening.ts';
import { serveSocket } from './socket-service.ts';

it.skipIf(process.platform === 'win32')(
  'also ends a child that the program passes no signal to',
  async ({ onTestFinished }) => {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-test-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const listen = 'require("net").createServer().listen(process.argv[1]); setTimeout(process.exit, 20_000)';
    const service = await serveSocket({
      name: 'test',
      buildArgv: (socketPath) => ['sh', '-c', '"$@" & wait', 'sh', process.execPath, '-e', listen, socketPath],
      env: { ...process.env, XDG_RUNTIME_DIR: folder },
      startTimeoutMs: 30_000,
      startError: { message: 'It does not listen.', fix: '' },
    });
    // Closing removes the socket's first name.
    const kept = join(folder, 'kept');
    linkSync(service.socketPath, kept);
    expect(await isSocketListening(kept)).toBe(true);
    await service.close();
    await expect.poll(() => isSocketListening(kept), { timeout: 5000 }).toBe(false);
  },
);
