import { expect, it } from 'vitest';
import type { FollowUp, FollowUpState } from '../../../shared/model/request.ts';
import { formatFollowUps } from './follow-ups.ts';

const actions = (...states: readonly FollowUpState[]): readonly FollowUp[] =>
  states.map((state, index) => ({
    do: 'x',
    with: index === 2 ? { value: 5 } : {},
    title: `Set ${index}`,
    state,
    ...(index === 1 ? { on: 'node-2' } : {}),
  }));

it('lists the actions after the deploy with their states, and says how to continue', () => {
  expect(formatFollowUps('a', actions('done', 'begun', 'todo'))).toEqual([
    '',
    '#  AFTER THE DEPLOY  STATE',
    '1  Set 0             done',
    '2  Set 1 on node-2   interrupted; it may be partly done',
    '3  Set 2, value 5    not started',
    '`quorate finish a --from NUMBER` continues with that action. Use 4 to skip the rest.',
  ]);
});

it('prints nothing once all actions are done or skipped', () => {
  expect(formatFollowUps('a', actions('done', 'left'))).toEqual([]);
  expect(formatFollowUps('a', [])).toEqual([]);
});
