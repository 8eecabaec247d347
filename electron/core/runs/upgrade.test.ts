import { beforeEach, describe, expect, it } from 'vitest';
import { UpgradeLab } from '../../../test/fakes/runs/upgrade-lab.ts';
import { readAppliedActions, writeAppliedActions } from './recovery/applied-actions.ts';

let lab: UpgradeLab;
beforeEach(async () => {
  lab = await UpgradeLab.deploy();
});

describe('an upgrade', () => {
  it('can be retried with the same data if the new container could not be created', async () => {
    lab.engine.fail('createNode');
    const failed = await lab.upgrade('node-2');
    expect([failed.state, await lab.nodes()]).toEqual(['failed', ['node-1 toy running']]);
    await lab.runs.retry(failed.id);
    expect((await lab.runs.waitUntilSettled(failed.id)).state).toBe('done');
    expect(await lab.nodes()).toEqual(['node-1 toy running', 'node-2 toy-next running']);
    expect(await lab.data('node-2')).toBe('yes');
  });

  it('of the last node can be retried if its new container could not be created', async () => {
    await lab.upgrade('node-1');
    lab.engine.fail('createNode');
    const failed = await lab.upgrade('node-2');
    expect([failed.state, await lab.nodes()]).toEqual(['failed', ['node-1 toy-next running']]);
    await lab.runs.retry(failed.id);
    const done = await lab.runs.waitUntilSettled(failed.id);
    expect([done.state, done.error]).toEqual(['done', undefined]);
    expect(await lab.nodes()).toEqual(['node-1 toy-next running', 'node-2 toy-next running']);
  });

  it('keeps the states of the actions after the deploy', async () => {
    expect(await lab.followUps()).toEqual(['done']);
    await lab.upgrade('node-1');
    await lab.upgrade('node-2');
    expect(await lab.nodes()).toEqual(['node-1 toy-next running', 'node-2 toy-next running']);
    expect(await lab.followUps()).toEqual(['done']);
    expect((await lab.done(lab.runs.finish('a'))).state).toBe('done');
  });

  it('keeps the actions that apply has run', async () => {
    const applied = { seq: 2, actions: [{ do: 'note', with: {} }] };
    await writeAppliedActions(lab.engine, 'a', applied);
    await lab.upgrade('node-1');
    await lab.upgrade('node-2');
    expect(await readAppliedActions(lab.engine, 'a')).toEqual(applied);
  });

  it('recreates the old container if it is undone because the new one could not be created', async () => {
    lab.engine.fail('createNode');
    expect((await lab.undo(await lab.upgrade('node-2'))).state).toBe('undone');
    expect(await lab.nodes()).toEqual(['node-1 toy running', 'node-2 toy running']);
    expect(await lab.data('node-2')).toBe('yes');
  });

  it('of the only node keeps the states of the actions after the deploy if it is undone', async () => {
    await lab.done(lab.runs.deploy({ recipe: 'toy', name: 'b', nodes: 1, then: [{ do: 'note' }] }));
    expect(await lab.followUps('b')).toEqual(['done']);
    lab.engine.fail('createNode');
    const failed = await lab.done(lab.runs.startAction('b', { action: 'upgrade', node: 'node-1' }));
    expect((await lab.undo(failed)).state).toBe('undone');
    expect(await lab.followUps('b')).toEqual(['done']);
    expect((await lab.done(lab.runs.finish('b'))).state).toBe('done');
  });

  it('keeps the new container if it is undone after the next version has used the data', async () => {
    lab.engine.onExec = () => ({ exitCode: 1 });
    expect((await lab.undo(await lab.upgrade('node-2'))).state).toBe('undone');
    expect(await lab.nodes()).toEqual(['node-1 toy running', 'node-2 toy-next running']);
  });
});
