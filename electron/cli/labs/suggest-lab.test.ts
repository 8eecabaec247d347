import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';
import type { EngineCliContext } from '../cli.ts';
import { withLabSuggestion } from './suggest-lab.ts';

const engines = {
  getByTarget: () => Promise.resolve({ health: () => Promise.resolve() }),
  networks: { list: () => Promise.resolve([{ lab: 'demo' }, { lab: 'postgres-1' }]) },
} as unknown as EngineCliContext['engine'];

it('suggests the lab whose name is most like the unknown one', async () => {
  expect(await withLabSuggestion(createUnknownLabError('dmeo'), engines, ['postgres-1', 'dmeo'])).toMatchObject({
    code: 'input/unknown',
    message: 'There is no lab "dmeo".',
    fix: expect.stringMatching(/^Did you mean "demo"\? `quorate list`/),
    suggestion: 'demo',
  });
});

it.each([
  [createUnknownLabError('valkey'), 'valkey'],
  [new LabError('input/unknown', 'There is no such node.', { field: 'node' }), 'dmeo'],
])('leaves "%s" as it is', async (error, typedName) => {
  expect(await withLabSuggestion(error, engines, [typedName])).toBe(error);
});
