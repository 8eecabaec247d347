import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { runGroup, stopAll } = (await import(join(import.meta.dirname, 'group.mjs'))) as {
  runGroup(words: readonly string[], options: object): Promise<{ failure: string | null; output: string }>;
  stopAll(grace: number): Promise<void>;
};

const folder = mkdtempSync(join(tmpdir(), 'quorate-group-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('returns how a program ended, and its output', async () => {
  const run = (script: string) => runGroup(['sh', '-c', script], { keep: true });
  expect(await run('echo out; echo err >&2')).toEqual({
    failure: null,
    output: expect.stringMatching(/out\n/) as string,
  });
  expect(await run('echo wrong >&2; exit 2')).toEqual({ failure: 'exit code 2', output: 'wrong\n' });
  expect(await run('kill -9 $$')).toEqual({ failure: 'SIGKILL', output: '' });
});

it('gives a program that yields the lowest priority, also against other sessions', async () => {
  // It can start before its priority is lowered.
  const isLow = '[ "$(nice)" = 19 ] && { [ ! -e /proc/self/autogroup ] || grep -q "nice 19" /proc/self/autogroup; }';
  const script = `for try in $(seq 100); do ${isLow} && exit; sleep 0.05; done; exit 1`;
  expect(await runGroup(['sh', '-c', script], { keep: true, yields: true })).toEqual({ failure: null, output: '' });
});

it('ends a program and its children, including those that ignore signals', async () => {
  const pidFile = join(folder, 'pid');
  const changed = once(watch(folder), 'change');
  const deaf = `sh -c 'trap "" INT TERM; echo $$ > ${pidFile}; while :; do sleep 1; done'`;
  const ended = runGroup(['sh', '-c', `${deaf} & exec sleep 1000`], {});
  await changed;
  await stopAll(2000);
  expect((await ended).failure).toBe('stopped');
  const pid = readFileSync(pidFile, 'utf8').trim();
  expect(pid).toMatch(/^\d+$/);
  expect(existsSync(`/proc/${pid}`)).toBe(false);
});
