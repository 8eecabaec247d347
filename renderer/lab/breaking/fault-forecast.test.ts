import { expect, it } from 'vitest';
import type { DatabaseView } from '../../../shared/model/database.ts';
import { withReplicaOverrides } from '../../../test/fakes/shared/judged.ts';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { hanging, membership } from '../../../test/fakes/shared/states.ts';
import { withSynchronousStandby } from '../../../test/fakes/shared/synchronous.ts';
import { describeFault, forecastFault, type NodeFault } from './fault-forecast.ts';
import { getIsolationOutlook, getZoneIsolationOutlook } from './outlook.ts';

const lab = (...databases: readonly DatabaseView[]) => buildViewWithLinkFaults(databases, []);
const raft = (id: string, electionTimer: number | null = 16_000) =>
  cluster(['up', 'up', 'up'], true, { id, short: id, electionTimer });
const undeclared = activeBackup(['active', 'backup', 'backup'], 1, {
  id: 'A',
  promotedBy: 'Manager',
  failureTimeoutMs: 20_000,
});
const managed: DatabaseView = {
  ...undeclared,
  traits: { ...undeclared.traits, forecast: { handsOverOnStop: false, restartsInPlace: true, afterWipe: 'resync' } },
};
const labs = {
  raft: lab(raft('A'), raft('B'), raft('C', 3000)),
  recreating: lab({ ...raft('A'), traits: { ...raft('A').traits, forecast: { afterWipe: 'new-server' } } }),
  quick: lab(raft('A', 1000)),
  untimed: lab(raft('A'), raft('B', null)),
  managed: lab(managed, membership()),
  undeclared: lab(undeclared, membership()),
  hasty: lab({ ...managed, failureTimeoutMs: 500 }),
  synchronous: lab(withSynchronousStandby(managed, 'node-3'), membership()),
  freezing: lab(managed, membership({ withoutQuorum: 'freezes' })),
  managerLeads: lab(activeBackup(['backup', 'active', 'backup'], 2, { promotedBy: 'Manager' }), membership()),
  alone: lab(activeBackup(['active'])),
  unknown: lab(withReplicaOverrides(raft('A'), { 'node-1': hanging, 'node-2': hanging, 'node-3': hanging })),
};

it.for<[keyof typeof labs, NodeFault['kind'], number, string]>([
  ['raft', 'kill', 1, 'warn; About 16 s without writes'],
  ['raft', 'stop', 1, 'ok; Hands over at once'],
  ['raft', 'pause', 1, 'warn; About 16 s without writes; its clients hang'],
  ['raft', 'process', 1, 'warn; A: about 16 s without writes; the node stays up'],
  ['raft', 'power', 2, 'ok; Writes go on; unsynced data is lost'],
  ['raft', 'wipe', 2, 'warn; Must be replaced'],
  ['recreating', 'wipe', 2, 'warn; Returns as a new server, and leaves a stale vote'],
  ['quick', 'kill', 1, 'warn; About 1 to 2 s without writes'],
  ['untimed', 'kill', 1, 'warn; New leader, then writes go on'],
  ['managed', 'stop', 1, 'warn; Failover starts after about 20 s; it shuts down cleanly'],
  ['managed', 'process', 1, 'warn; Restarts, normally without a failover'],
  ['managed', 'wipe', 1, 'danger; Refused, because writes could be lost'],
  ['freezing', 'wipe', 2, 'warn; Copies all data again'],
  ['undeclared', 'stop', 1, 'warn; Failover, then writes go on'],
  ['undeclared', 'wipe', 2, 'warn; Restarts without its data'],
  ['hasty', 'process', 1, 'warn; Restart or failover, then writes go on'],
  ['synchronous', 'kill', 3, 'warn; Commits wait, then go on'],
  ['managerLeads', 'kill', 1, 'ok; Writes go on'],
  ['alone', 'kill', 1, 'danger; Writes stop'],
  ['unknown', 'wipe', 1, 'todo; Not known now'],
])('forecasts in the lab "%s" for %s of node-%i: %s', ([name, kind, number, expected]) => {
  const { mark, text, note } = forecastFault(labs[name], { kind, nodes: [`node-${number}`], database: 'A' }).outlook;
  expect([mark, text, note ?? []].flat().join('; ').replaceAll('\u00a0', ' ')).toBe(expected);
});

it.for<[keyof typeof labs, string[], RegExp]>([
  ['raft', ['node-1'], /^node-1 leads all three databases\. They keep quorum .* election timer of 16\ss/],
  ['synchronous', ['node-1'], /Manager promotes node-3\. .* no acknowledged write is lost/],
  ['managed', ['node-1'], /Writes that have not reached the new active copy are lost/],
  ['managed', ['node-1', 'node-2'], /^OVN NB stops taking writes\. Corosync loses quorum/],
  ['unknown', ['node-1'], /^The state of A is not known, so there is no forecast\.$/],
])('explains a kill in the lab "%s" of %s', ([name, nodes, expected]) => {
  expect(describeFault(labs[name], { kind: 'kill', nodes })).toMatch(expected);
});

it.for<[keyof typeof labs, string[], string]>([
  ['raft', ['node-1'], 'Clients in east cannot write'],
  ['raft', ['node-1', 'node-2'], 'Only clients in east can write'],
  ['freezing', ['node-1'], 'Both sides write: split brain'],
  ['synchronous', ['node-1'], 'Its commits wait, so none is lost'],
  ['unknown', ['node-1'], 'Not known now'],
])('forecasts in the lab "%s" for the isolation of a zone with %s: %s', ([name, nodes, expected]) => {
  expect(getZoneIsolationOutlook(labs[name], { name: 'east', nodes }).text).toBe(expected);
});

it('sees no writes at risk on an isolated synchronous primary', () => {
  expect(getIsolationOutlook(labs.synchronous, 'node-1').text).toBe('Its commits wait, so none is lost');
});
