import { expect, it } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { expectLogs } from './expect-logs.ts';
import { expectReleasedKeys } from './expect-released-keys.ts';
import { expectPrivileges } from './privileges.ts';
import type { RecipeLab } from './recipe-lab.ts';

/**
 * Registers the basic tests that `npm test` runs on each recipe's lab: writes, a snapshot restore, a leader failure and
 * a network cut.
 */
export function testRecipeBasics(lab: RecipeLab): void {
  const { suite, name } = lab;
  const { rows } = suite;
  const getSuiteQuorum = (view: LabView) => view.databases.filter(({ id }) => id === suite.database).map(getQuorum)[0];

  it('has all keys that the releases printed', () => expectReleasedKeys(lab.open));

  it('has no more privileges than it needs', () => expectPrivileges(lab.exec, 'node-1', suite.capabilities));

  it('has lines in its logs', () => expectLogs(lab.open, ['watchdog', 'haproxy']));

  it('goes back to a snapshot, on every node', async () => {
    const { runs, done } = lab.open;
    await rows.write(lab, 'then');
    await done(runs.takeSnapshot(name, 'saved'));
    await rows.write(lab, 'later');
    await done(runs.restoreSnapshot(name, 'saved'));
    await lab.repaired();
    expect(await lab.everywhere('then')).not.toContain('later');
    await rows.remove(lab, 'then');
    await runs.removeSnapshot(name, 'saved');
  });

  it('elects a new leader if the old one dies, lets the old one rejoin, and keeps its rows', async ({ skip }) => {
    skip(suite.byHand === true, 'Nothing promotes a backup of this recipe by itself.');
    await rows.write(lab, 'before');
    await lab.everywhere('before');
    const leader =
      getSuiteQuorum(await lab.open.labs.inspect(name, { timeoutMs: 60_000 }))?.leader ??
      expect.fail(`${suite.database} has no leader.`);
    if (suite.leader === undefined) await lab.act(leader, 'kill');
    else await suite.leader.dies(lab, leader);
    await lab.waitFor((view) => {
      const quorum = getSuiteQuorum(view);
      return quorum?.leader !== null && quorum?.leader !== leader && quorum?.state === 'quorum'
        ? null
        : `leader ${quorum?.leader}, ${quorum?.state}`;
    });
    if (suite.leader === undefined) await lab.act(leader, 'start');
    else await suite.leader.returns(lab, leader);
    await lab.repaired();
    await rows.write(lab, 'after');
    for (const row of ['before', 'after']) await lab.everywhere(row);
  });

  it('forgives a cut network', async () => {
    await lab.act('node-3', 'cut');
    await lab.waitFor((view) => (view.nodes.some((node) => node.name === 'node-3' && node.cut) ? null : 'not cut'));
    await lab.act('node-3', 'reconnect');
    await lab.repaired();
  });
}
