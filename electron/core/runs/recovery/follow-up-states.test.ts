import { beforeEach, describe, expect, it } from 'vitest';
import { stepStates, ToyRuns } from '../../../../test/fakes/runs/toy-runs.ts';

const three = [{ do: 'set', with: { value: '1' } }, { do: 'set' }, { do: 'cut', on: 'node-2' }];

let toy: ToyRuns;
beforeEach(() => {
  toy = new ToyRuns();
});

describe('finishing a lab after its backend was killed', () => {
  it('runs all actions after the deploy if none had started', async () => {
    await toy.killDuring('form', three);
    expect(await toy.followUps()).toEqual(['set todo', 'set todo', 'cut node-2 todo']);
    expect((await toy.finish()).state).toBe('done');
    expect(toy.typed).toEqual(['form', 'set 1', 'show', 'set x', 'show', 'after']);
    expect(await toy.followUps()).toEqual(['set done', 'set done', 'cut node-2 done']);
    toy.typed = [];
    expect(stepStates(await toy.finish())).toEqual(['image done', 'networks skipped', 'nodes skipped', 'form done']);
    expect(toy.typed).toEqual(['form']);
  });

  it('asks the user how to continue if an action was interrupted', async () => {
    await toy.killDuring('set x', three);
    expect(await toy.followUps()).toEqual(['set done', 'set begun', 'cut node-2 todo']);
    await expect(toy.runs.finish('a')).rejects.toMatchObject({
      code: 'input/invalid',
      field: 'from',
      message: '"set" was interrupted. It is unknown how much of it was done.',
      fix: 'To repeat it: `quorate finish a --from 2`. To skip it: `quorate finish a --from 3`',
    });
    expect(toy.typed).toEqual([]);
  });

  it.each([
    [2, ['form', 'set x', 'show', 'after'], ['set done', 'set done', 'cut node-2 done']],
    [3, ['form', 'after'], ['set done', 'set left', 'cut node-2 done']],
    [4, ['form'], ['set done', 'set left', 'cut node-2 left']],
  ])('continues from action %i if the user says so', async (from, typed, states) => {
    await toy.killDuring('set x', three);
    await toy.finish(from);
    expect(toy.typed).toEqual(typed);
    expect(await toy.followUps()).toEqual(states);
    // Skipped actions stay skipped.
    await toy.finish();
    expect(toy.typed).toEqual([...typed, 'form']);
  });

  it('does not add a second node if the first was about to join', async () => {
    await toy.killDuring('join node-3', [{ do: 'add-member' }]);
    expect((await toy.finish(1)).state).toBe('done');
    expect((await toy.engine.list('a')).nodes.map(({ node }) => node)).toEqual(['node-1', 'node-2', 'node-3']);
  });

  it('refuses an action that does not exist', async () => {
    await toy.deploy([{ do: 'set' }]);
    await expect(toy.runs.finish('a', 3)).rejects.toMatchObject({
      field: 'from',
      fix: 'Use 1 to 1, or 2 to skip all.',
    });
    expect(await toy.runs.listFollowUps('a')).toEqual([
      { do: 'set', with: { value: 'x' }, title: 'set', state: 'done' },
    ]);
  });
});

describe('the states of actions after a deploy', () => {
  it('are those of the node with the latest change', async () => {
    await toy.killDuring('set x', three);
    const [one, other] = (await toy.engine.list('a')).nodes.map(({ id }) => id);
    const write = (id = '', content = '') =>
      toy.engine.copyInto(id, [{ path: '/var/lib/quorate/follow-ups.json', content, mode: 0o600 }]);
    for (const [older, newer] of [
      [one, other],
      [other, one],
    ]) {
      await write(older, JSON.stringify({ seq: 1, states: ['todo', 'todo', 'todo'] }));
      await write(newer, JSON.stringify({ seq: 9, states: ['done', 'begun', 'todo'] }));
      expect(await toy.followUps()).toEqual(['set done', 'set begun', 'cut node-2 todo']);
    }
    await toy.engine.nodes.remove(other ?? '');
    expect(await toy.followUps()).toEqual(['set done', 'set begun', 'cut node-2 todo']);
    await write(one, 'half writ');
    expect(await toy.followUps()).toEqual(['set unknown', 'set unknown', 'cut node-2 unknown']);
    await expect(toy.runs.finish('a')).rejects.toMatchObject({
      field: 'from',
      message: 'It is unknown which actions ran after the deploy: set, set, cut.',
    });
  });

  it('are unknown if an upgrade has replaced all containers', async () => {
    await toy.killDuring('form', three);
    const replaceAll = async (image: string) => {
      toy.engine.imageTags.add(image);
      for (const { id, node, name, labels } of (await toy.engine.list('a')).nodes) {
        await toy.engine.nodes.remove(id);
        const spec = { lab: 'a', name, node, image, labels, memoryMiB: 256, pids: 10, environment: {} };
        await toy.engine.nodes.create({ ...spec, needs: [], networks: [] }, new AbortController().signal);
      }
    };
    await replaceAll('quorate/ovn:2');
    expect(await toy.followUps()).toEqual(['set todo', 'set todo', 'cut node-2 todo']);
    await replaceAll('quorate/ovn-next:1');
    expect(await toy.followUps()).toEqual(['set unknown', 'set unknown', 'cut node-2 unknown']);
  });
});
