import { expect, it } from 'vitest';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { CallInput } from '../../../../shared/rpc/rpc.ts';
import { resolveNodes } from '../../../../shared/verdict/roles.ts';
import type { LabAction } from '../../../../shared/walkthrough/walkthrough.ts';
import { labView } from '../../../../test/e2e/lab/views.ts';
import { parseQuorateAction } from '../parsing/commands/quorate-action.ts';
import { resolveActionRoles } from './perform-action.ts';

const view = labView({ nodes: 3, leaders: { cluster: 2, nb: 2, sb: 2 } });
const call = (_name: string, { words }: CallInput<'node.resolve'>) => Promise.resolve(resolveNodes(view, words));
const actionOf = (words: string) => parseQuorateAction(`quorate ${words}`) as LabAction;

it.each([
  ['kill $lab leader', 'kill $lab node-2'],
  ['member remove $lab follower', 'member remove $lab node-1'],
  ['do $lab promote standby', 'do $lab promote node-1'],
  ['link $lab follower follower --cut', 'link $lab node-1 node-3 --cut'],
  ['capture $lab leader-nb,node-3', 'capture $lab node-2,node-3'],
])('`%s` does what `%s` does, and says so', async (withRoles, withNames) => {
  const said: string[] = [];
  const { signal } = new AbortController();
  const action = await resolveActionRoles(
    { call } as BackendClient,
    'a',
    actionOf(withRoles),
    (one) => said.push(one),
    signal,
  );
  expect(action).toEqual(actionOf(withNames));
  expect(said[0]).toMatch(/^"[a-z-]+" is node-\d/);
});
