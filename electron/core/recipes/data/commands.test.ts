import { expect, it } from 'vitest';
import { requireDataDescription } from './commands.ts';

it.for([
  [1, { code: 'input/invalid', message: 'shop.db cannot be loaded: no luck. Nothing was changed.' }],
  [125, { code: 'command/failed', message: 'shop.db could not be checked on node-1: no luck. Nothing was changed.' }],
] as const)('reports a check that ends with the exit code %i', ([exitCode, error]) => {
  const result = { exitCode, stdout: 'fix Try this.\n', stderr: 'no luck\n' };
  expect(() => requireDataDescription(result, 'shop.db', 'node-1')).toThrow(
    expect.objectContaining({ ...error, fix: 'Try this.' }),
  );
});
