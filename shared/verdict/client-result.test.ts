import { describe, expect, it } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, hanging, membership, twoBackups, withNodes } from '../../test/fakes/shared/states.ts';
import { getWriteEffect } from '../incident/write-effect.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import { computeVerdict } from './verdict.ts';

const works = { clientCheck: { from: 'node-2', address: 'tcp:node-1', works: true } } as const;
const judge = (...databases: readonly DatabaseView[]) => computeVerdict(buildVerdictInput(databases), 0);
const onAll = (database: DatabaseView, facts: Partial<Replica>) =>
  withReplicaOverrides(database, { 'node-1': facts, 'node-2': facts, 'node-3': facts });
const stopped = { kind: 'stopped', answers: false, votes: false, servers: [] } as const;

describe('a working client', () => {
  it.for([
    ['no status at all', onAll(twoBackups(works), hanging)],
    ['no status of the primary', withReplicaOverrides(twoBackups(works), { 'node-1': hanging })],
    [
      'the status of too few voters',
      withReplicaOverrides(cluster(['up', 'up', 'up'], true, works), { 'node-2': hanging, 'node-3': hanging }),
    ],
  ] as const)('outweighs %s, but promises no loss', ([, database]) => {
    const verdict = judge(database);
    expect(verdict).toMatchObject({ text: 'Clients can write', mark: 'warn', expendable: [], healthy: false });
    expect(verdict.databaseCells[0]?.severityColour).not.toBe('danger');
    expect(getWriteEffect(buildVerdictInput([database]))).toBe('possible');
  });

  it('does not outweigh voters that are known to be down', () => {
    const database = withReplicaOverrides(cluster(['up', 'up', 'up'], true, works), {
      'node-2': { kind: 'gone', answers: false },
      'node-3': { kind: 'gone', answers: false },
    });
    expect(judge(database).text).toBe('OVN NB has no quorum');
  });

  it('outweighs a failover manager that is stopped everywhere', () => {
    expect(judge(onAll(membership(), stopped), twoBackups({ ...byPacemaker, ...works }))).toMatchObject({
      text: 'Clients can write',
      detail: 'No server of Corosync is running · a failover may not work',
      mark: 'warn',
    });
  });

  it('outweighs the lost quorum of a failover manager, but only if it works on each managed database', () => {
    const gone = { kind: 'gone', answers: false } as const;
    const manager = withReplicaOverrides(membership(), { 'node-2': gone, 'node-3': gone });
    const north = twoBackups({ ...byPacemaker, ...works });
    expect(judge(manager, north).detail).toBe('Corosync has no quorum · a failover may not work');
    expect(judge(manager, north, twoBackups({ ...byPacemaker, id: 'sb' })).mark).toBe('danger');
  });
});

it('never says that clients cannot write to the database of a failover manager', () => {
  expect(judge(onAll(membership(), stopped), twoBackups(byPacemaker)).text).toBe('Clients cannot write to OVN NB');
});

it('is red if no status can be read and clients fail', () => {
  const database = onAll(twoBackups({ outage: { why: 'node-1 refuses clients' } }), hanging);
  expect(judge(database)).toMatchObject({ mark: 'danger', detail: 'node-1 refuses clients' });
});

it('does not count a server of another cluster as one that runs', () => {
  const foreign = { kind: 'spare', answers: true, foreign: true } as const;
  const database = withReplicaOverrides(onAll(cluster(['up', 'up', 'up']), stopped), { 'node-3': foreign });
  expect(judge(database)).toMatchObject({ mark: 'danger', detail: 'No server of OVN NB is running' });
});

it.for([
  [{ exitCode: 137, ended: 'killed' }, 'OVN NB is down', 'danger'],
  [{ exitCode: 137, ended: null }, 'OVN NB is down', 'danger'],
  [{ exitCode: 137, ended: 'stopped' }, 'Unknown', 'stopped'],
  [{ exitCode: 0, ended: null }, 'Unknown', 'stopped'],
] as const)('judges a lab whose only node has exited with %j', ([exit, text, mark]) => {
  const database = withReplicaOverrides(cluster(['up']), { 'node-1': { kind: 'gone', answers: false } });
  const lab = withNodes(buildVerdictInput([database], ['node-1']), { 'node-1': exit });
  expect(computeVerdict(lab, 0)).toMatchObject({ text, mark });
});

it('names the members through which writes fail, if a member without a vote still serves', () => {
  const voters = cluster(['up', 'up', 'up']);
  const refusing = onAll(voters, { refusesClients: 'no response' });
  const spare = voters.replicas
    .slice(1, 2)
    .map((one): Replica => ({ ...one, node: 'node-4', kind: 'spare', votes: false }));
  const traits = { ...voters.traits, forwardsWrites: true, assignsVotes: true } as const;
  expect(judge({ ...refusing, traits, replicas: [...refusing.replicas, ...spare] })).toMatchObject({
    detail: 'Writes fail through node-1, node-2 and node-3',
    mark: 'warn',
  });
});

it('gives both reasons if commits need the standbys, and the primary is promoted by hand', () => {
  expect(judge(activeBackup(['active', 'backup', 'backup'], 1, { needsFollowers: { count: 2 } }))).toMatchObject({
    text: 'Cannot lose a node',
    detail: 'Commits wait for 2 backups · node-1 is active · promotion by hand',
  });
});

it('names a node that is down only once beside a partial failure', () => {
  const voters = cluster(['up', 'up', 'up', 'up', 'up']);
  const database = withReplicaOverrides(
    { ...voters, traits: { ...voters.traits, forwardsWrites: true } },
    { 'node-2': { refusesClients: 'no response' }, 'node-4': stopped, 'node-5': stopped },
  );
  const lab = buildVerdictInput([database], ['node-4', 'node-5']);
  const nodes = [...lab.nodes, { name: 'node-6', state: 'running' } as const];
  const warnings = [{ code: 'node/away', message: 'node-4 and node-5 are not running.' } as const];
  expect(computeVerdict({ ...lab, nodes, warnings }, 0).detail).toBe(
    'node-4 and node-5 are not running · Writes fail through node-2',
  );
});
