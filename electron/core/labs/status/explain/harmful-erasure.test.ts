import { expect, test } from 'vitest';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { markForeignReplicas } from '../../../../../shared/verdict/foreign.ts';
import { actionRemedy, advise, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { withReplicaOverrides } from '../../../../../test/fakes/shared/judged.ts';
import { threeNodeLab } from '../../../../../test/fakes/shared/lab-view.ts';
import { activeBackup, cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { threeVoters, twoBackups } from '../../../../../test/fakes/shared/states.ts';
import { withoutHarmfulErasure } from './harmful-erasure.ts';

const replace: Remedy = { do: 'replace-member', node: 'node-3' };
const actions = [{ id: 'reinit', erases: true }, { id: 'restart' }] as const;

function check(databases: readonly DatabaseView[], remedy = replace, more: Partial<Warning> = {}) {
  const { fix, remedies } = advise('lab', 'It is broken. Run', remedy);
  const warning: Warning = { code: 'replica/damaged', message: '', node: 'node-3', fix, remedies, ...more };
  return withoutHarmfulErasure(threeNodeLab(databases, { warnings: [warning] }), actions).warnings[0];
}

const withThird = (database: DatabaseView, third: Partial<Replica>) =>
  withReplicaOverrides(database, { 'node-3': third });
const alone = { leads: true, kind: 'leader', servers: [{ id: '0003', address: '', node: 'node-3' }] } as const;
const foreign = (third: Partial<Replica>) =>
  markForeignReplicas(withThird(threeVoters(), { clusterId: 'b', ...third }));
const withTerms = (primaryTerm: number, third: Partial<Replica>) =>
  withReplicaOverrides(twoBackups(), { 'node-1': { term: primaryTerm, clusterId: 'a' }, 'node-3': third });

test.each<[string, readonly DatabaseView[], string]>([
  ['has recovered a cluster by hand', [foreign(alone)], 'node-3 may have the newest data of OVN NB'],
  ['is all that is left of an older cluster', [foreign({ startedEmpty: true })], 'node-3 may have the newest data'],
  ['has recovered a cluster under its old id', [withThird(threeVoters(), alone)], 'may have the newest data'],
  ['has crashed after a recovery', [withThird(cluster(['up', 'up', 'silent']), { servers: alone.servers })], 'newest'],
  ['follows one of two leaders', [withReplicaOverrides(threeVoters(), { 'node-2': alone })], 'each lead a cluster'],
  ['has a database without a quorum', [threeVoters(), cluster(['silent', 'silent', 'up'], false)], 'no writes'],
  ['is the stopped primary', [activeBackup(['backup', 'backup', 'stopped'], 3)], 'no writes'],
  ['is a primary without a standby', [activeBackup(['silent', 'silent', 'active'], 3)], 'no other node may have'],
  ['is one of two primaries', [activeBackup(['active', 'backup', 'active'])], 'no other node may have'],
  ['is on a later timeline', [withTerms(2, { term: 3 })], 'a later primary'],
  ['is being rebuilt', [withThird(twoBackups({ promotedBy: 'Patroni' }), { kind: 'joining' })], 'Patroni is setting'],
])('no erasure is advised for a node that %s', (_what, databases, reason) => {
  const erasures = [replace, { do: 'remove-member', node: 'node-3', force: true }, actionRemedy('reinit', 'node-3')];
  for (const erasure of erasures as readonly Remedy[]) {
    const warning = check(databases, erasure);
    expect(warning?.remedies).toBeUndefined();
    expect(warning?.fix).toMatch(new RegExp(`^It is broken\\. [^\`]*${reason}[^\`]*$`));
  }
  expect(check(databases, actionRemedy('restart', 'node-3'))?.remedies).toHaveLength(1);
});

test.each<[string, DatabaseView]>([
  ['is a voter beside a majority', cluster(['up', 'up', 'silent'])],
  ['was wiped and has bootstrapped alone', foreign({ ...alone, startedEmpty: true })],
  ['is a standby on an earlier timeline', withTerms(3, { term: 2 })],
  ['has an unrelated database with a later timeline', withTerms(2, { term: 3, clusterId: 'b' })],
  ['is a primary whose standbys replicate', activeBackup(['backup', 'backup', 'active'], 3)],
])('a node that %s keeps its repair', (_what, database) => {
  expect(check([database])?.remedies).toEqual([replace]);
});

test('no erasure is advised on a guess, and the other remedies stay', () => {
  const restart = actionRemedy('restart', 'node-3');
  const guess = { isCauseUnknown: true, fix: 'Replace node-3.', remedies: [restart, replace] } as const;
  expect(check([threeVoters()], replace, guess)).toMatchObject({
    fix: 'It is not known whether the data of node-3 is damaged.',
    remedies: [restart],
  });
});

test('the impairment of a replica loses the same advice', () => {
  const impaired = { cause: 'damaged', message: '', ...advise('lab', '', replace) } as const;
  const view = threeNodeLab([withThird(cluster(['up', 'silent', 'silent'], false), { impaired })]);
  expect(withoutHarmfulErasure(view, []).databases[0]?.replicas[2]?.impaired).toEqual({
    cause: 'damaged',
    message: '',
    fix: expect.stringContaining('OVN NB accepts no writes'),
  });
});
