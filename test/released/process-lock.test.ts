import { execFile, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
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

function command([module, node]: Program, name: string, code: string): [string, string[]] {
  const imports = `import { isProcessLocked, takeProcessLock } from ${JSON.stringify(pathToFileURL(modules[module]))};`;
  return [nodes[node], ['--input-type=module', '-e', `${imports} const name = '${name}'; ${code}`]];
}

async function expectExclusion(first: Program, second: Program): Promise<void> {
  const name = randomUUID();
  const hold = "await takeProcessLock(name, 0); console.log('held'); process.stdin.resume().on('end', process.exit);";
  const holder = spawn(...command(first, name, hold), { stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void holder.kill('SIGKILL'));
  await once(holder.stdout, 'data');
  // This process only ends if it has closed all its sockets, even those of a lock that it got only in part.
  const attempt = `
    const [isLocked, release] = [await isProcessLocked(name), await takeProcessLock(name, 50)];
    console.log(JSON.stringify({ isLocked, isTaken: release !== null }));
    release?.();`;
  const tryLock = async (): Promise<unknown> =>
    JSON.parse((await promisify(execFile)(...command(second, name, attempt), { timeout: 20_000 })).stdout);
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
