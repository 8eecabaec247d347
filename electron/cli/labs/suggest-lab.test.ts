import { expect, it, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { findSetAsideSnapshot } from '../../core/runs/snapshots/record.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';
import type { EngineCliContext } from '../cli.ts';
import { withLabSuggestion } from './suggest-lab.ts';

vi.mock('../../core/runs/snapshots/record.ts', { spy: true });

const engines = {
  getByTarget: () => Promise.resolve({ health: () => Promise.resolve() }),
  networks: { list: () => Promise.resolve([{ lab: 'demo' }, { lab: 'postgres-1' }]) },
  getForLab: () => Promise.resolve({ snapshots: { list: () => Promise.resolve([]) } }),
} as unknown as EngineCliContext['engine'];

it('suggests the lab whose name is most like the unknown one', async () => {
  expect(await withLabSuggestion(createUnknownLabError('dmeo'), engines, ['postgres-1', 'dmeo'])).toMatchObject({
    code: 'input/unknown',
    message: 'There is no lab "dmeo".',
    fix: expect.stringMatching(/^Did you mean "demo"\? `quorate list`/),
    suggestion: 'demo',
  });
});

it('says how to restore a lab whose replacement was interrupted', async () => {
  vi.mocked(findSetAsideSnapshot).mockReturnValueOnce({ name: 'before-replace-1' } as never);
  expect(await withLabSuggestion(createUnknownLabError('dmeo'), engines, ['dmeo'])).toMatchObject({
    fix: 'It was being replaced. `quorate finish dmeo` brings it back.',
  });
});

it.each([
  [createUnknownLabError('valkey'), 'valkey'],
  [new LabError('input/unknown', 'There is no such node.', { field: 'node' }), 'dmeo'],
])('leaves "%s" as it is', async (error, typedName) => {
  expect(await withLabSuggestion(error, engines, [typedName])).toBe(error);
});
