import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it, onTestFinished } from 'vitest';
import { recordingPath } from './recordings.ts';

const modules = {
  today: join(import.meta.dirname, '..', '..', 'electron', 'lib', 'state', 'process-lock.mjs'),
  released: recordingPath('ea21df4a', 'process-lock.mjs'),
};

/**
 * The desktop app has Electron's Node, and the command line has the user's. The tests run on the oldest that Quorate
 * supports.
 */
const nodes = { this: process.execPath, newer: process.env['QUORATE_NEWER_NODE'] ?? '' };

type Program = readonly [keyof typeof modules, keyof typeof nodes];

/** @param socketFolder makes the program act as on macOS, with its socket files in this folder */
function command([module, node]: Program, name: string, code: string, socketFolder?: string): [string, string[]] {
  const imports = `import { isProcessLocked, takeProcessLock } from ${JSON.stringify(pathToFileURL(modules[module]))};`;
  const platform =
    socketFolder === undefined
      ? ''
      : `Object.defineProperty(process, 'platform', { value: 'darwin' });
         process.env.TMPDIR = ${JSON.stringify(socketFolder)};`;
  return [nodes[node], ['--input-type=module', '-e', `${imports} ${platform} const name = '${name}'; ${code}`]];
}

function start([program, args]: [string, string[]]) {
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

async function expectExclusion(first: Program, second: Program, socketFolder?: string): Promise<void> {
  const name = randomUUID();
  const hold = "await takeProcessLock(name, 0); console.log('held'); process.stdin.resume().on('end', process.exit);";
  const holder = start(command(first, name, hold, socketFolder));
  await once(holder.stdout, 'data');
  // This process only ends if it has closed all its sockets, even those of a lock that it got only in part.
  const attempt = `
    const [isLocked, release] = [await isProcessLocked(name), await takeProcessLock(name, 50)];
    console.log(JSON.stringify({ isLocked, isTaken: release !== null }));
    release?.();`;
  const tryLock = async (): Promise<unknown> =>
    JSON.parse(
      (await promisify(execFile)(...command(second, name, attempt, socketFolder), { timeout: 20_000 })).stdout,
    );
  expect(await tryLock()).toEqual({ isLocked: true, isTaken: false });
  holder.kill('SIGKILL');
  await once(holder, 'exit');
  expect(await tryLock()).toEqual({ isLocked: false, isTaken: true });
}

it.for([
  ['this', 'released', 'this'],
  ['newer', 'today', 'this'],
  ['newer', 'released', 'this'],
  ['newer', 'released', 'newer'],
] as const)(
  'on %s Node, shares a lock with the %s code on %s Node',
  { timeout: 60_000 },
  async ([node, ...other], { skip }) => {
    skip(nodes[node] === '', 'QUORATE_NEWER_NODE does not name the program of Node 22 or later');
    await expectExclusion(['today', node], other);
    await expectExclusion(other, ['today', node]);
  },
);

describe.skipIf(process.platform === 'win32')('with the socket files of macOS', { timeout: 120_000 }, () => {
  function createSocketFolder(): string {
    const folder = mkdtempSync(join(tmpdir(), 'q'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    return folder;
  }

  it.for([
    ['today', 'today'],
    ['today', 'released'],
    ['released', 'today'],
  ] as const)('the %s code excludes the %s code until it is killed', async ([first, second]) => {
    const folder = createSocketFolder();
    await expectExclusion([first, 'this'], [second, 'this'], folder);
    // A release does not know the guard, so it leaves that of a killed holder to the next process of today.
    expect(readdirSync(folder)).toHaveLength(second === 'released' ? 1 : 0);
  });

  it("leaves a release's socket file alone that has refused only for a moment", async () => {
    const folder = createSocketFolder();
    // The first connection is refused, as between bind(2) and listen(2) of the holder, which is this process itself.
    const code = `
      import net from 'node:net';
      import { syncBuiltinESMExports } from 'node:module';
      import * as released from ${JSON.stringify(pathToFileURL(modules.released))};
      await released.takeProcessLock(name, 0);
      const { connect } = net;
      net.connect = () => {
        net.connect = connect;
        syncBuiltinESMExports();
        return new net.Socket().destroy(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' }));
      };
      syncBuiltinESMExports();
      console.log((await takeProcessLock(name, 200)) === null ? 'excluded' : 'taken');
      process.exit();`;
    const { stdout } = await promisify(execFile)(...command(['today', 'this'], randomUUID(), code, folder));
    expect(stdout).toBe('excluded\n');
  });

  it('only one of many waiters takes the lock of a killed holder', async () => {
    const folder = createSocketFolder();
    // A caller keeps the lock until its process is killed. The callers of one process find a stale socket in the same
    // turn of the event loop. The response to `count` comes after all that they could do without waiting.
    const contend = `
      let holderCount = 0;
      for (let caller = 0; caller < 4; caller++)
        takeProcessLock(name, 100_000).then(() => { holderCount++; console.log('held'); });
      process.stdin.on('data', async () => { await isProcessLocked(name); console.log(holderCount); });`;
    const name = randomUUID();
    const contenders = new Set(
      Array.from({ length: 10 }, () => {
        const child = start(command(['today', 'this'], name, contend, folder));
        const lines = createInterface({ input: child.stdout });
        let onCount: ((count: number) => void) | undefined;
        const held = new Promise((resolve) =>
          lines.on('line', (line) => (line === 'held' ? resolve(null) : onCount?.(Number(line)))),
        );
        const countHolders = () =>
          new Promise<number>((resolve) => {
            onCount = resolve;
            child.stdin.write('count\n');
          });
        return { child, held, countHolders };
      }),
    );
    while (contenders.size > 0) {
      const holder = await Promise.race([...contenders].map((one) => one.held.then(() => one)));
      const counts = await Promise.all([...contenders].map(({ countHolders }) => countHolders()));
      expect(counts.filter((count) => count > 0)).toEqual([1]);
      holder.child.kill('SIGKILL');
      await once(holder.child, 'exit');
      contenders.delete(holder);
    }
  });
});
