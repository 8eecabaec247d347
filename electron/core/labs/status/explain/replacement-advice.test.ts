import { expect, test } from 'vitest';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { formatRemedyCommand } from '../../../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../../../shared/verdict/repairs.ts';
import { threeNodeLab } from '../../../../../test/fakes/shared/lab-view.ts';
import { cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { withReplacementAdvice } from './replacement-advice.ts';

const listCommands = (view: LabView) =>
  listRepairs(withReplacementAdvice(view), []).map((remedy) => formatRemedyCommand('lab', remedy));

const withNonMember = (...warnings: readonly Warning[]) =>
  threeNodeLab(
    [cluster(['up', 'up'])],
    { state: 'incomplete', warnings },
    { 'node-3': { state: 'stopped', outside: true } },
  );

test('a stopped node that is no member is replaced or removed, and not finished', () => {
  expect(listCommands(withNonMember())).toEqual([
    'quorate member replace lab node-3',
    'quorate member remove lab node-3',
  ]);
});

test('the advice of the product for a removed node is the only repair', () => {
  const remedies = [{ do: 'remove-member', node: 'node-3', force: true }] as const;
  const leftover: Warning = { code: 'replica/leftover', traits: ['cause', 'removed'], message: '', node: 'node-3' };
  expect(listCommands(withNonMember({ ...leftover, remedies }))).toEqual(['quorate member remove lab node-3 --force']);
});

test('an unfinished deploy is finished, even if one of its nodes is stopped', () => {
  const unfinished: Warning = { code: 'node/unfinished', message: '', node: 'node-2', remedies: [{ do: 'finish' }] };
  expect(listCommands(withNonMember(unfinished))).toEqual(['quorate finish lab']);
});

test('a server that crashes for an unknown reason is not replaced', () => {
  const warnings = [{ code: 'replica/crashing', message: '', node: 'node-3', isCauseUnknown: true }] as const;
  expect(listCommands(threeNodeLab([cluster(['up', 'up', 'silent'])], { warnings }))).toEqual([]);
});
