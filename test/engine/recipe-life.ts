import { expect, it } from 'vitest';
import { actOnLab } from '../../electron/engines/node-actions.ts';
import { hasElections } from '../../shared/model/replication.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import type { RecipeLab } from './recipe-lab.ts';
import { until } from './until.ts';

/**
 * Registers the failure tests that take longer than the basic ones: killed daemons, a lost quorum, and a stop of the
 * whole lab. The lab must have node-2 and node-3.
 */
export function testRecipeFailures(lab: RecipeLab): void {
  const { suite, name, exec } = lab;

  it('has each daemon again after kill -9', async ({ skip }) => {
    skip(suite.daemons.length === 0, 'Nothing restarts the daemons of this recipe.');
    const listPids = async (daemon: string) =>
      (await exec('node-2', 'pgrep', '-x', daemon)).stdout.split('\n').filter((pid) => pid !== '');
    const before = new Map<string, readonly string[]>();
    for (const daemon of suite.daemons) before.set(daemon, await listPids(daemon));
    expect([...before].filter(([, pids]) => pids.length === 0)).toEqual([]);
    const allPids = [...before.values()].flat();
    expect((await exec('node-2', 'kill', '-9', ...allPids)).exitCode).toBe(0);
    for (const [daemon, pids] of before) {
      let now: readonly string[] = [];
      await until(
        async () => {
          now = await listPids(daemon);
          return now.filter((pid) => !pids.includes(pid)).length === pids.length ? true : null;
        },
        () => ({ daemon, before: pids, now }),
        60_000,
      );
    }
    await lab.repaired();
  });

  it('says that it lost its quorum, and recovers', async ({ skip }) => {
    skip(suite.byHand === true, 'This recipe has no quorum.');
    await lab.act('node-2', 'kill');
    await lab.act('node-3', 'kill');
    // A database without its own votes has a leader only while its cluster manager has a quorum.
    await lab.waitFor((view) => {
      const states = view.databases.map((database) => [hasElections(database), getQuorum(database).state]);
      const met = states.every(([votes, state]) => state === (votes === true ? 'lost' : 'no-leader'));
      return met ? null : states.join('; ');
    });
    await expect(lab.open.runs.removeMember(name, 'node-2', true)).rejects.toMatchObject({
      code: 'input/invalid',
      field: 'node',
    });
    await lab.act('node-3', 'start');
    await lab.act('node-2', 'start');
    await lab.repaired();
  });

  it('stops and starts as a whole', async () => {
    await actOnLab(lab.open, name, 'stop');
    const exits = (await lab.open.labs.requireResources(name)).nodes.map(({ exitCode }) => exitCode);
    expect(exits.filter((code) => code !== 0 && !(suite.lingers === true && code === 137))).toEqual([]);
    await actOnLab(lab.open, name, 'start');
    await lab.repaired();
  });
}

/** Registers tests that add two nodes and remove two. Afterwards the lab has node-1, node-3 and node-5. */
export function testRecipeResizing(lab: RecipeLab): void {
  const { suite, name } = lab;

  it('grows to five', { timeout: 480_000 }, async () => {
    const { runs, done } = lab.open;
    await done(runs.addMember(name));
    await done(runs.addMember(name));
    expect(await lab.nodes()).toEqual(['node-1', 'node-2', 'node-3', 'node-4', 'node-5']);
    await suite.works(lab);
  });

  it('shrinks, also by a node that is dead', { timeout: 240_000 }, async () => {
    const { runs, done } = lab.open;
    await done(runs.removeMember(name, 'node-2', false));
    await lab.act('node-4', 'kill');
    // The node may have been the leader, and a removal needs a leader.
    await lab.waitFor((view) => {
      const leaderless = view.databases.filter((database) => [null, 'node-4'].includes(getQuorum(database).leader));
      return leaderless.length === 0 ? null : `without a leader: ${leaderless.map(({ id }) => id).join(', ')}`;
    });
    await done(runs.removeMember(name, 'node-4', true));
    expect(await lab.nodes()).toEqual(['node-1', 'node-3', 'node-5']);
    await suite.works(lab);
  });
}

/** Registers a test that `finish` changes nothing in a lab that is already complete. */
export function testFinishOfCompleteLab(lab: RecipeLab): void {
  it('is finished without doing anything when nothing lacks', async () => {
    const before = await lab.nodes();
    await lab.open.done(lab.open.runs.finish(lab.name));
    expect(await lab.nodes()).toEqual(before);
    await lab.suite.works(lab);
  });
}
