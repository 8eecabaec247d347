import { beforeEach, describe, expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { deferred } from '../../lib/deferred.ts';
import type { Runs } from './runs.ts';
import { stepStates, ToyRuns } from '../../../test/fakes/runs/toy-runs.ts';

let toy: ToyRuns;
beforeEach(async () => {
  toy = new ToyRuns();
  await toy.deploy();
  toy.typed = [];
  toy.events = [];
  toy.closed = 0;
});

describe('an action', () => {
  it('runs the commands of its plan, and is in the event history of the lab', async () => {
    const run = await toy.action({ action: 'set', settings: { value: '5' } });
    expect(run).toMatchObject({ state: 'done', kind: 'action', title: 'set' });
    expect(toy.typed).toEqual(['set 5', 'show']);
    expect(toy.events.map(({ action, attributes }) => [action, attributes['kind'], attributes['step']])).toEqual([
      ['start', 'flow', undefined],
      ['step', 'flow', 'set'],
      ['step', 'flow', 'show'],
      ['end', 'flow', undefined],
    ]);
  });

  it.each<[string, Parameters<Runs['startAction']>[1], object]>([
    ['the action is unknown', { action: 'sett' }, { code: 'input/unknown', field: 'flow' }],
    ['its node is missing', { action: 'cut' }, { code: 'input/invalid', field: 'node' }],
    ['the lab has no such node', { action: 'cut', node: 'node-3' }, { code: 'input/unknown', field: 'node' }],
    ['an action of the lab gets a node', { action: 'set', node: 'node-1' }, { code: 'input/invalid', field: 'node' }],
    ['a setting is unknown', { action: 'cut', node: 'node-1', settings: { a: 1 } }, { field: 'settings.a' }],
    ['its own check refuses', { action: 'set', settings: { value: 'never' } }, { message: 'Never.' }],
  ])('is refused before anything runs if %s', async (_what, asked, error) => {
    await expect(toy.runs.startAction('a', asked)).rejects.toMatchObject(error);
    expect([toy.typed, toy.events]).toEqual([[], []]);
  });

  it('is refused while another run changes the lab', async () => {
    const hold = deferred();
    toy.answer = () => hold.promise.then(() => ({}));
    const { runId } = await toy.runs.startAction('a', { action: 'set' });
    await expect(toy.runs.startAction('a', { action: 'set' })).rejects.toMatchObject({ code: 'lab/busy' });
    hold.resolve();
    expect((await toy.runs.waitUntilSettled(runId)).state).toBe('done');
  });

  it('runs all its steps again if it is retried after a failure', async () => {
    toy.answer = (words) => (words === 'show' ? { exitCode: 1, stderr: 'no' } : {});
    const failed = await toy.action({ action: 'set' });
    expect([failed.state, ...stepStates(failed)]).toEqual(['failed', 'set done', 'show failed']);
    toy.answer = () => ({});
    expect((await toy.retry(failed.id)).state).toBe('done');
    expect(toy.typed).toEqual(['set x', 'show', 'set x', 'show']);
  });

  it('says in its last event whether a check has refused it', async () => {
    toy.answer = () => Promise.reject(new LabError('input/invalid', 'Data would be lost.'));
    await toy.action({ action: 'set' });
    expect(toy.events.at(-1)?.attributes).toMatchObject({ state: 'failed', refused: 'true' });
    toy.answer = () => ({ exitCode: 1 });
    await toy.action({ action: 'set' });
    expect(toy.events.at(-1)?.attributes).not.toHaveProperty('refused');
  });

  it('only undoes its steps, and does not remove nodes or close terminals', async () => {
    toy.answer = (words) => (words === 'show' ? { exitCode: 1 } : {});
    const run = await toy.undo((await toy.action({ action: 'set' })).id);
    expect(run.state).toBe('undone');
    expect(run.receipt).toBeUndefined();
    expect(toy.typed).toEqual(['set x', 'show', 'unset']);
    expect(toy.closed).toBe(0);
    expect((await toy.engine.list('a')).nodes).toHaveLength(2);
  });

  it('reports a failed undo, unless there was nothing to undo', async () => {
    const undo = async (stderr: string) => {
      toy.answer = (words) => (words === 'show' || words === 'unset' ? { exitCode: 1, stderr } : {});
      return toy.undo((await toy.action({ action: 'set' })).id);
    };
    expect(await undo('member is down')).toMatchObject({
      state: 'failed',
      error: { message: 'Not everything could be undone: unset: member is down' },
    });
    expect((await undo('x not found')).state).toBe('undone');
  });

  it('can kill a node, which undoing it restores, and shows the result of a wait', async () => {
    toy.answer = (words) => (words === 'after' ? { exitCode: 1 } : {});
    const failed = await toy.action({ action: 'cut', node: 'node-2' });
    expect(failed.title).toBe('cut on node-2');
    expect(failed.steps.map(({ note, commands: [first] }) => [note, first?.line])).toEqual([
      ['', 'docker kill a-node-2'],
      ['a', undefined],
      ['', 'after'],
    ]);
    expect(failed.steps.map(({ hasResult }) => hasResult)).toEqual([undefined, true, undefined]);
    const state = async () => (await toy.engine.list('a')).nodes.find(({ node }) => node === 'node-2')?.state;
    expect(await state()).toBe('stopped');
    await toy.undo(failed.id);
    expect(await state()).toBe('running');
  });
});
