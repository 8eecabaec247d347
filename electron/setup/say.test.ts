import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it } from 'vitest';

it.skipIf(process.platform === 'win32')('passes one Ctrl+C on once, so that a deploy can undo its steps', async () => {
  const child = `let count = 0;
    process.on('SIGINT', () => { console.error('got it'); if (++count === 1) setTimeout(() => { console.log(count); process.exit(); }, 500); });
    setTimeout(() => {}, 30_000);
    console.error('ready');`;
  const script = `const { runForOutput } = await import(${JSON.stringify(join(import.meta.dirname, 'say.mjs'))});
    console.log((await runForOutput(process.execPath, ['-e', ${JSON.stringify(child)}])).stdout);`;
  const parent = spawn(process.execPath, ['--input-type=module', '-e', script], { detached: true });
  const output = text(parent.stdout);
  await once(parent.stderr, 'data');
  // As a terminal does, and then npm.
  process.kill(-Number(parent.pid), 'SIGINT');
  await once(parent.stderr, 'data');
  parent.kill('SIGINT');
  expect((await output).trim()).toBe('1');
});
