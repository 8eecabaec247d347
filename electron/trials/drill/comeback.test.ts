import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { Operator } from '../../steps/step.ts';
import { Comeback } from './comeback.ts';

function comebackWith(isReadable: boolean, isRefused = false) {
  const done: string[] = [];
  const comeback = new Comeback({
    isReadable,
    wake: async () => void done.push('wake'),
    commands: () => [{ node: 'node-1', words: ['follow'] }],
    check: async () => {
      done.push('check');
      if (isRefused) throw new LabError('input/invalid', 'Data would be lost.');
      return '';
    },
    operator: { run: async () => String(done.push('follow')) } as unknown as Operator,
  });
  return { comeback, done };
}

it.each([
  [true, 'check wake follow'],
  [false, 'wake check follow'],
])('compares the old primary as early as it can be read (%s)', async (isReadable, order) => {
  const { comeback, done } = comebackWith(isReadable);
  await comeback.finish();
  expect(done.join(' ')).toBe(order);
});

it('leaves it as it is after a refusal, also in the undo', async () => {
  const { comeback, done } = comebackWith(true, true);
  await expect(comeback.finish()).rejects.toThrow('Data would be lost');
  await comeback.finish();
  expect(done).toEqual(['check']);
});
