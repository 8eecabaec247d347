import { afterEach, expect, it, vi } from 'vitest';
import type { CliContext } from '../cli.ts';
import { readRunOptions } from './run-options.ts';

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
