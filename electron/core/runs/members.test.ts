import { describe, expect, it, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import { createFolderWithFiles } from '../../../test/fakes/own-recipes.ts';
import { parseTestRecipeFile, buildRaftStatus, StatusLab } from '../../../test/fakes/recipe-folders/status-lab.ts';
import { OpenChanges } from './recovery/open-changes.ts';
import { Runs } from './runs.ts';
import { labelKeys } from '../../engines/labels.ts';
import { forecastAddition, forecastRemoval } from './forecast-resize.ts';

const file = parseTestRecipeFile(`databases: { raft: { kind: majority, status: raft } }
join: [{ title: Check, on: leader, check: true, run: check }, { title: Join, run: join }, { title: Tune, run: tune }]
leave: [{ title: Leave, on: peer, run: leave }]
recoverQuorum: { steps: [{ title: Check, check: true, run: check }, { title: Alone, run: alone }, { title: Tune, run: tune }] }`);

/**
 * Real runs on a Raft cluster that node-1 leads while it has a majority. The recipe's scripts change the voters, unless
 * they are `failing`.
 */
async function cluster(size: number, ...killed: readonly number[]) {
  const lab = new StatusLab(file, size);
  const { engine } = lab;
  const failing = new Set<string>();
  const memberNames = new Map<string, string>();
  let voters = Array.from({ length: size }, (_, index) => index + 1);
  let running = voters.filter((one) => !killed.includes(one));
  const leader = () => (voters.filter((one) => running.includes(one)).length * 2 > voters.length ? 1 : null);
  lab.says = (_, n) => (voters.includes(n) ? buildRaftStatus(n, leader(), voters) : { role: 'none' });
  const observed = engine.onExec;
  engine.onExec = (exec) => {
    const { command, options, node } = exec;
    if (command[2]?.startsWith('sv status')) return observed(exec);
    const [script, n] = [options.stdin?.trim() ?? '', Number((options.environment?.['node'] ?? node.node).slice(5))];
    if (failing.has(script)) return { exitCode: 1, stderr: `no ${script}` };
    if (script === 'join') [voters, lab.unmarked] = [[...voters, n], [n]];
    if (script === 'leave') voters = voters.filter((one) => one !== n);
    if (script === 'alone') voters = [n];
    if (command[0] === 'touch') lab.unmarked = [];
    return {};
  };
  await lab.start(...killed);
  const nodes = async () => (await engine.list('a')).nodes;
  const inspect = async () => {
    running = (await nodes()).filter(({ state }) => state === 'running').map(({ node }) => Number(node.slice(5)));
    await lab.syncObserver();
    const { view } = await lab.readState(20_000);
    const renamedMembers = [...memberNames].map(([node, name]) => ({ node, name }) as MemberView);
    return { ...view, members: [...view.members, ...renamedMembers] };
  };
  const runs = new Runs({
    engine,
    labs: {
      requireResources: (name) => engine.list(name),
      inspect,
      waitFor: async (_lab, unmet) => {
        const words = unmet(await inspect());
        if (words !== null) throw new LabError('step/timeout', words);
      },
      keepObserving: () => () => undefined,
      setRun: () => undefined,
      recordEvent: () => undefined,
    },
    images: { tag: async () => 'i', ensure: async () => 'i' },
    recipes: new Map([[file.name, lab.recipe]]),
    openChanges: new OpenChanges(createFolderWithFiles()),
    closeTerminals: () => 0,
  });
  const done = async (begun: Promise<{ readonly runId: string }>) => runs.waitUntilSettled((await begun).runId);
  return {
    lab,
    runs,
    failing,
    memberNames,
    nodes,
    done,
    replace: (node = 'node-3') => done(runs.replaceMember('a', node, false)),
    recover: (force = true) =>
      done(runs.startAction('a', { action: 'recover-quorum', node: 'node-1', settings: { force } })),
  };
}

describe('a forecast', () => {
  it('covers a recipe folder that says nothing about roles, and creates nothing', async () => {
    const { runs, nodes } = await cluster(2);
    expect(await runs.preview('a', (_planner, deps) => forecastAddition(deps, 'a'))).toMatchObject({
      node: 'node-3',
      databases: [{ id: 'raft', role: 'voter', voters: 3 }],
      margin: 1,
    });
    expect(await nodes()).toHaveLength(2);
  });

  it('is refused like its change, and says what to start', async () => {
    const { runs } = await cluster(3, 2, 3);
    const refusal = { code: 'input/invalid', fix: expect.stringContaining('`quorate start a node-2`') };
    await expect(runs.preview('a', (_planner, deps) => forecastAddition(deps, 'a'))).rejects.toMatchObject(refusal);
    await expect(
      runs.preview('a', (planner, deps) => forecastRemoval(deps, planner, 'a', { node: 'node-3', force: false })),
    ).rejects.toMatchObject(refusal);
  });
});

it('has no forecast for the removal of a node that does not exist', async () => {
  const { runs } = await cluster(3);
  await expect(
    runs.preview('a', (planner, deps) => forecastRemoval(deps, planner, 'a', { node: 'node-9', force: false })),
  ).rejects.toMatchObject({ code: 'input/unknown', field: 'node' });
});

describe('member add', () => {
  it('is refused without a quorum', async () => {
    const { runs } = await cluster(3, 2, 3);
    await expect(runs.addMember('a')).rejects.toThrow('No node can join, because raft has no quorum: 1 of 3');
  });

  it.each([
    ['removes the node after it has left', ['tune'], 'undone', 1],
    ['keeps a node whose vote the quorum needs', ['tune', 'leave'], 'failed', 2],
  ])('has an undo that %s', async (_title, scripts, state, count) => {
    const { runs, failing, done, nodes } = await cluster(1);
    for (const script of scripts) failing.add(script);
    const { id } = await done(runs.addMember('a'));
    await runs.undo(id);
    expect([(await runs.waitUntilSettled(id)).state, (await nodes()).length]).toEqual([state, count]);
  });

  it('is not undone if another voter has failed, so that the quorum needs the new one', async () => {
    const { lab, runs, failing, done, nodes } = await cluster(2);
    failing.add('tune');
    const { id } = await done(runs.addMember('a'));
    await lab.engine.nodes.kill(await lab.getNodeId(2));
    await runs.undo(id);
    expect((await runs.waitUntilSettled(id)).error?.message).toContain('node-3 is kept');
    expect(await nodes()).toHaveLength(3);
  });
});

describe('member replace', () => {
  it('names its remedy, so that a failed replacement is not offered again', async () => {
    const { runs, failing, replace } = await cluster(3);
    failing.add('check');
    const { id } = await replace();
    expect(runs.getRun(id).equivalentRemedy).toEqual({ do: 'replace-member', node: 'node-3' });
  });

  it.each(['node-1', 'node-3'])('runs the checks of the join before it touches %s', async (node) => {
    const { failing, replace, nodes } = await cluster(3);
    const before = await nodes();
    failing.add('check');
    expect((await replace(node)).error).toMatchObject({
      code: 'input/invalid',
      message: expect.stringContaining('no check'),
    });
    expect(await nodes()).toEqual(before);
  });

  it.each(['finish', 'destroy'] as const)('keeps the old disk after a failure, until %s', async (verb) => {
    const { runs, failing, replace, done } = await cluster(3);
    failing.add('tune');
    expect((await replace()).error?.fix).toContain('The old disk of node-3 is kept');
    expect(await runs.listSnapshots('a')).toMatchObject([{ complete: true, nodes: [{ name: 'node-3' }] }]);
    failing.clear();
    expect((await done(runs[verb]('a'))).error).toBeUndefined();
    expect(await runs.listSnapshots('a')).toEqual([]);
  });

  it('can restore the old disk without touching the other nodes', async () => {
    const { lab, runs, failing, replace, done, nodes } = await cluster(3);
    await lab.engine.copyInto(await lab.getNodeId(3), [{ path: '/note', content: 'old', mode: 0o600 }]);
    const [first, second] = await nodes();
    failing.add('tune');
    const { id } = await replace();
    const name = (await runs.listSnapshots('a'))[0]?.name ?? '';
    await expect(runs.restoreSnapshot('a', name)).rejects.toThrow('has a node of that name');
    await runs.undo(id);
    await done(runs.restoreSnapshot('a', name));
    expect(await nodes()).toEqual([first, second, expect.objectContaining({ state: 'stopped' })]);
    expect(Buffer.from((await lab.engine.copyFrom(await lab.getNodeId(3), '/note')) ?? []).toString()).toBe('old');
  });
});

describe('recover-quorum', () => {
  it.each(['check', 'alone'])('lets the lost nodes start again if `%s` fails', async (script) => {
    const { runs, failing, recover, nodes } = await cluster(3, 2, 3);
    failing.add(script);
    expect((await recover()).state).toBe('failed');
    expect(await nodes()).toHaveLength(3);
    await expect(runs.guardNodes('a', 'start')).resolves.toBeUndefined();
  });

  it('keeps the others turned off once the survivor is alone, until `finish` deletes them', async () => {
    const { runs, failing, recover, nodes, done } = await cluster(5, 3, 4, 5);
    failing.add('tune');
    expect((await recover()).error?.fix).toContain('still have their disks');
    expect((await nodes()).filter(({ state }) => state === 'stopped')).toHaveLength(4);
    await expect(runs.guardNodes('a', 'start', ['node-2'])).rejects.toThrow('could form a second cluster');
    await expect(runs.addMember('a')).rejects.toThrow('has not run to its end');
    failing.clear();
    expect((await done(runs.finish('a'))).error).toBeUndefined();
    expect(await nodes()).toHaveLength(1);
  });

  it('asks the guard again in the retry of a refused run', async () => {
    const { runs, recover, done } = await cluster(3, 2, 3);
    expect((await done(runs.retry((await recover(false)).id))).error?.reason).toBe('loses-data');
  });

  it('asks the guard again if a lost node has run since the failure', async () => {
    const { lab, failing, recover } = await cluster(3, 2, 3);
    failing.add('alone');
    await recover();
    await lab.engine.nodes.start(await lab.getNodeId(2));
    await lab.engine.nodes.kill(await lab.getNodeId(2));
    failing.clear();
    expect((await recover(false)).error?.reason).toBe('loses-data');
  });
});

it.each(['kept', 'undone'])(
  'passes the name of a replaced member to a join that was %s after a failure',
  async (how) => {
    const { lab, runs, failing, done, replace, memberNames } = await cluster(3);
    const planAddMember = vi.spyOn(lab.recipe, 'planAddMember');
    memberNames.set('node-3', 'db');
    failing.add('join');
    const { id } = await replace();
    expect(planAddMember.mock.lastCall?.[0].memberName).toBe('db');
    memberNames.clear();
    await (how === 'kept' ? runs.keep(id) : runs.undo(id));
    await runs.waitUntilSettled(id);
    failing.clear();
    planAddMember.mockClear();
    await done(runs.finish('a'));
    expect(planAddMember.mock.lastCall?.[0].memberName).toBe('db');
  },
);

it('keeps the zone of a replaced node, even if `finish` has to create the new one', async () => {
  const { runs, failing, done, nodes, replace } = await cluster(3);
  await done(runs.addMember('a', 'north'));
  failing.add('join');
  const { id } = await replace('node-4');
  await runs.undo(id);
  await runs.waitUntilSettled(id);
  expect(await nodes()).toHaveLength(3);
  failing.clear();
  await done(runs.finish('a'));
  expect((await nodes()).map(({ labels }) => labels[labelKeys.zone])).toEqual([
    undefined,
    undefined,
    undefined,
    'north',
  ]);
});
