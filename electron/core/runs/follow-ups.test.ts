import { beforeEach, expect, it } from 'vitest';
import type { RequestInput } from '../../../shared/model/request.ts';
import { labelKeys } from '../../engines/labels.ts';
import { stepStates, ToyRuns } from '../../../test/fakes/runs/toy-runs.ts';

const three = [{ do: 'set', with: { value: '1' } }, { do: 'set' }, { do: 'cut', on: 'node-2' }];

let toy: ToyRuns;
beforeEach(() => {
  toy = new ToyRuns();
});

it('runs the actions after a deploy in order and in the same run, and stores that they are done', async () => {
  const run = await toy.deploy(three);
  expect([run.state, run.kind]).toEqual(['done', 'deploy']);
  expect(toy.typed).toEqual(['form', 'set 1', 'show', 'set x', 'show', 'after']);
  expect(run.steps.map(({ id }) => id)).toEqual([
    ...['image', 'networks', 'nodes', 'form', 'then-1:set', 'then-1:show', 'then-2:set', 'then-2:show'],
    ...['then-3:cut', 'then-3:wait', 'then-3:after'],
  ]);
  const [node] = (await toy.engine.list('a')).nodes;
  expect(JSON.parse(node?.labels[labelKeys.request] ?? '')).toHaveProperty('then.length', 3);
  expect(await toy.followUps()).toEqual(['set done', 'set done', 'cut node-2 done']);
});

it.each<[string, RequestInput['then'], string]>([
  ['is unknown', [{ do: 'set' }, { do: 'sit' }], 'then.1.do'],
  ['is refused by its own check', [{ do: 'set', with: { value: 'never' } }], 'then.0.with.value'],
  ['is for a node that the lab will not have', [{ do: 'cut', on: 'node-3' }], 'then.0.on'],
])('creates nothing if an action %s', async (_what, then, field) => {
  await expect(toy.deploy(then)).rejects.toMatchObject({ field });
  await expect(
    toy.runs.validateDeploy({ recipe: 'toy', ...(then === undefined ? {} : { then }) }),
  ).rejects.toMatchObject({
    field,
  });
  expect(toy.engine.calls.filter((call) => call.startsWith('create'))).toEqual([]);
});

it('continues with the failed action if the run is retried', async () => {
  toy.answer = (words) => (words === 'set x' ? { exitCode: 1, stderr: 'no' } : {});
  const failed = await toy.deploy(three);
  expect(stepStates(failed).slice(4)).toEqual([
    'then-1:set done',
    'then-1:show done',
    'then-2:set failed',
    'then-2:show todo',
  ]);
  toy.answer = () => ({});
  toy.typed = [];
  const run = await toy.retry(failed.id);
  expect(run.state).toBe('done');
  expect(toy.typed).toEqual(['form', 'set x', 'show', 'after']);
  expect(new Set(run.steps.map(({ id }) => id)).size).toBe(run.steps.length);
});

it('can add and remove nodes, and does not add a second node if the first attempt failed', async () => {
  toy.answer = (words) => (words === 'join node-3' ? { exitCode: 1 } : {});
  const failed = await toy.deploy([
    { do: 'add-member' },
    { do: 'cut', on: 'node-3' },
    { do: 'remove-member', on: 'node-2', with: { force: true } },
  ]);
  expect([failed.state, toy.typed]).toEqual(['failed', ['form', 'join node-3']]);
  toy.answer = () => ({});
  toy.typed = [];
  expect((await toy.retry(failed.id)).state).toBe('done');
  expect(toy.typed).toEqual(['form', 'join node-3', 'after', 'leave node-2 --force']);
  expect((await toy.engine.list('a')).nodes.map(({ node }) => node)).toEqual(['node-1', 'node-3']);
  expect((await toy.runs.listFollowUps('a')).map(({ title, state }) => `${title}: ${state}`)).toEqual([
    ...['Add a node: done', 'cut: done', 'Remove a node: done'],
  ]);
});

it('removes the whole lab if the run is undone after a failed action', async () => {
  toy.answer = (words) => (words === 'set x' ? { exitCode: 1 } : {});
  expect((await toy.undo((await toy.deploy(three)).id)).state).toBe('undone');
  expect((await toy.engine.list('a')).nodes).toEqual([]);
});

it('starts no action if no node can store that', async () => {
  toy.engine.fail('copyInto', 1);
  toy.engine.fail('copyInto', 1);
  const failed = await toy.deploy(three);
  expect([failed.state, failed.error?.code]).toEqual(['failed', 'engine/refused']);
  expect(toy.typed).toEqual(['form']);
  expect((await toy.retry(failed.id)).state).toBe('done');
  expect(await toy.followUps()).toEqual(['set done', 'set done', 'cut node-2 done']);
});

it('does not repeat an action that ended, even if no node could store that', async () => {
  toy.answer = (words) => {
    if (words === 'show') for (let node = 1; node <= 2; node++) toy.engine.fail('copyInto', 1);
    return {};
  };
  const failed = await toy.deploy([{ do: 'set' }, { do: 'cut', on: 'node-2' }]);
  expect([failed.state, toy.typed]).toEqual(['failed', ['form', 'set x', 'show']]);
  toy.answer = () => ({});
  expect((await toy.retry(failed.id)).state).toBe('done');
  expect(toy.typed).toEqual(['form', 'set x', 'show', 'form', 'after']);
  expect(await toy.followUps()).toEqual(['set done', 'cut node-2 done']);
});

it('shows the remaining actions of a failed run that was kept', async () => {
  toy.answer = (words) => (words === 'set x' ? { exitCode: 1 } : {});
  await toy.runs.keep((await toy.deploy(three)).id);
  expect(await toy.followUps()).toEqual(['set done', 'set begun', 'cut node-2 todo']);
});
