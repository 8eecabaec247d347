import { expect, it, vi } from 'vitest';
import { BacklogCheck } from './backlog-check.ts';

it('passes a backlog on only after the clock of the Southbound has run, and then at once', () => {
  const due: (() => void)[] = [];
  const timers = { after: (_ms: number, run: () => void) => (due.push(run), () => void due.pop()) };
  const onConfirmed = vi.fn<() => void>();
  const check = new BacklogCheck(onConfirmed);
  const backlog = { changeId: 'a', description: '' };
  expect([check.filter(backlog, timers), check.filter(backlog, timers), check.waiting]).toEqual([null, null, true]);
  expect(due).toHaveLength(1);
  due.pop()?.();
  expect(onConfirmed).toHaveBeenCalledOnce();
  expect([check.filter(null, timers), check.filter(backlog, timers), check.waiting]).toEqual([null, backlog, false]);
  expect([check.filter({ ...backlog, changeId: 'b' }, timers), check.filter(null, timers), due]).toEqual([
    null,
    null,
    [],
  ]);
});
