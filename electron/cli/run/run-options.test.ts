import { afterEach, expect, it, vi } from 'vitest';
import type { CliContext } from '../cli.ts';
import { readRunOptions, type RunOptions } from './run-options.ts';

afterEach(() => void vi.unstubAllEnvs());

const read = (...env: string[]) =>
  readRunOptions({} as CliContext, [], { image: 'shop', mount: [], env, set: [], input: true }, false);

it('takes the value of `--env NAME` from the environment, or says that it is missing', async () => {
  vi.stubEnv('API_TOKEN', 'a=b');
  vi.stubEnv('log.level', 'debug');
  const { request } = await read('API_TOKEN', 'log.level', 'PGHOST=');
  expect(request.variables).toEqual(['API_TOKEN=a=b', 'log.level=debug', 'PGHOST=']);
  await expect(read('NO_SUCH_VARIABLE')).rejects.toThrow('The variable NO_SUCH_VARIABLE is not set.');
});

const readWith = (options: Partial<RunOptions>) =>
  readRunOptions(
    { recipes: new Map() } as unknown as CliContext,
    [],
    { image: 'shop', mount: [], env: [], set: [], input: true, ...options },
    false,
  );

it.each(['SIGTERM', 'term', '15'])('reads `--stop-signal %s`', async (stopSignal) => {
  expect((await readWith({ seed: '1', stopSignal })).request.stopSignal).toBe('SIGTERM');
});

it.each([
  [{}, undefined],
  [{ allFaults: true }, undefined],
  [{ allowMissedFaults: true }, true],
] as const)('with %j, allows missed faults: %s', async (options, expected) => {
  expect((await readWith({ seed: '1', ...options })).request.allowsMissedFaults).toBe(expected);
});

it.each([
  [{ seed: '1', stopSignal: 'KILL' }, '"KILL" is not a signal that asks an application to exit.'],
  [{ seed: '1', stopSignal: '' }, '"" is not a signal'],
  [{ stopSignal: 'TERM' }, '--stop-signal needs --during.'],
  [{ allFaults: true }, '--all-faults needs --during.'],
  [{ allowMissedFaults: true }, '--allow-missed-faults needs --during.'],
  [{ seed: '1', allFaults: true, allowMissedFaults: true }, 'contradict each other'],
] as const)('refuses %j', async (options, message) => {
  await expect(readWith(options)).rejects.toThrow(message);
});
