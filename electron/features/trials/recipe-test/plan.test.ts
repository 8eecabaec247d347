import { expect, test } from 'vitest';
import { simulatedRecipe } from '../../../../test/fakes/trials/recipe-test/backend.ts';
import { listPlanCases, planFolderTest, type CaseSelection } from './plan.ts';
import { caseGroups } from './report.ts';

const file = simulatedRecipe(
  'majority',
  `settings: { sync: { title: Sync, help: Commits wait., type: boolean, default: false } }
tests: [{ title: Five, nodes: 5, expect: 2 }]
variants: { other-port: { title: It uses another port, stage: [{ run: 'true' }] } }`,
);

function planned(choice: Partial<CaseSelection>, recipe = file) {
  const plan = planFolderTest(recipe, () => 1, { only: [], quick: false, ...choice });
  return { scope: plan.scope, ids: listPlanCases(plan).map(({ id }) => id) };
}

test('the full test has every group and state, each setting the other way, and five nodes', () => {
  const inGroup = (group: string, names: string) => names.split(/\s+/).map((name) => `${group}/${name}`);
  expect(planned({})).toEqual({
    scope: 'full',
    ids: [
      'file/scripts',
      ...inGroup('status', 'unformed healthy stopped'),
      ...inGroup('canary', 'writes stopped'),
      ...inGroup(
        'verdict',
        `healthy no-quorum restart-without-quorum follower-killed follower-paused follower-cut leader-killed leader-paused leader-cut
        follower-without-server leader-without-server test-1 sync-true five-nodes`,
      ),
      ...inGroup(
        'troubles',
        'node-killed node-paused node-disconnected server-stopped server-hangs server-crashes removed-by-hand',
      ),
      'variants/other-port',
      ...inGroup('data', 'remove-leader remove-follower'),
      ...inGroup('members', 'add remove-leader remove-dead leave-twice verdict'),
      'operations/replace',
      ...inGroup('lab', 'restart snapshot destroy'),
    ],
  });
});

test('a lab of a fixed size has no cases for members, and none with five nodes', () => {
  const { ids } = planned({}, { ...file, join: [], nodes: { default: 3, min: 3, max: 3 } });
  expect(ids.filter((id) => /members|five/.test(id))).toEqual([]);
});

test('a primary that a person has to replace is not removed', () => {
  const { ids } = planned({ only: ['members'] }, { ...simulatedRecipe('primary'), leave: [] });
  expect(ids).toEqual(['members/add', 'members/remove-follower', 'members/remove-dead', 'members/verdict']);
});

test('only all cases, with all their kills, are a full test', () => {
  const choices = [
    { only: ['lab', 'file/scripts'] },
    { quick: true },
    { only: caseGroups, quick: true },
    { only: caseGroups },
  ];
  expect(choices.map((choice) => planned(choice).scope)).toEqual(['part', 'quick', 'quick', 'full']);
});

test('a name that only begins like a case is refused', () => {
  expect(() => planned({ only: ['lab', 'verdict/leader'] })).toThrow('demo has no case or group "verdict/leader".');
});
