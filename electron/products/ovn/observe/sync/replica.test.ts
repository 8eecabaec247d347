import { describe, expect, test } from 'vitest';
import { getReplicationStatus } from '../../../../../shared/verdict/activity.ts';
import { database } from '../../../../../test/fakes/shared/replicas.ts';
import type { NodeState } from '../../../../../shared/model/node.ts';
import { buildSyncReplica, type SyncServerFacts } from './replica.ts';
import { parseOvsdbSyncStatus } from './status.ts';

const backup = parseOvsdbSyncStatus('state: backup\nreplicating: tcp:10.1.0.11:6641\ndatabase: OVN_Northbound\n');
const active = parseOvsdbSyncStatus('state: active\n');
const answers: SyncServerFacts = {
  answers: true,
  isAbsent: false,
  isStopped: false,
  lastAnswerAt: 5,
  status: backup,
  isConnectedToUpstream: true,
};

const replica = (
  source: Partial<SyncServerFacts> | null,
  more: { state?: NodeState; name?: string; detached?: readonly string[] } = {},
) => {
  const { state = 'running', name = 'node-2', detached = [] } = more;
  return buildSyncReplica({
    node: { id: 'x', name, state, startedAt: null, disconnectedAddresses: detached },
    server: source === null ? null : { ...answers, ...source },
    asking: false,
    rowsBehind: 0,
    findNodeByAddress: (address) => (address.includes('10.1.0.11') ? 'node-1' : null),
  });
};

describe('syncReplica', () => {
  test('a backup and an active server have the role and status that the software prints', () => {
    expect(replica({})).toMatchObject({
      kind: 'standby',
      role: 'backup',
      leads: false,
      votes: false,
      leader: 'node-1',
      sync: { from: 'tcp:10.1.0.11:6641', node: 'node-1', connected: true, behind: 0, exclude: [] },
    });
    const one = replica({ status: active, isConnectedToUpstream: false }, { name: 'node-1' });
    expect(one).toMatchObject({ kind: 'active', role: 'active', leads: true, leader: 'node-1' });
    expect(one).not.toHaveProperty('sync');
  });

  test.each<[string, Partial<SyncServerFacts> | null, NodeState, string, boolean]>([
    ['paused', {}, 'paused', 'frozen', false],
    ['stopped', { answers: false }, 'stopped', 'gone', false],
    ['a server that does not respond', { answers: false }, 'running', 'unknown', false],
    ['a server that was stopped', { answers: false, isAbsent: true, isStopped: true }, 'running', 'stopped', false],
    ['a node that never had a server', { answers: false, isAbsent: true, status: null }, 'running', 'none', true],
    ['not asked yet', null, 'running', 'unknown', false],
    ['a status that is out of date', { status: null }, 'running', 'unknown', true],
  ])('%s', (_name, source, state, kind, isKnown) => {
    expect(replica(source, { state })).toMatchObject({ kind, answers: isKnown });
  });

  test('a backup can report `replicating` although its source is dead, or the connection broken', () => {
    const dead = replica({ answers: false, status: active }, { name: 'node-1', state: 'stopped' });
    expect(getReplicationStatus(replica({}), database([dead, replica({})], { protocol: 'ovsdb-sync' }))?.state).toBe(
      'outOfSync',
    );
    const alive = replica({ status: active }, { name: 'node-1' });
    const lost = replica({ isConnectedToUpstream: false });
    expect(getReplicationStatus(lost, database([alive, lost], { protocol: 'ovsdb-sync' }))?.reason).toBe(
      'no connection to node-1',
    );
    const well = replica({});
    expect(getReplicationStatus(well, database([alive, well], { protocol: 'ovsdb-sync' }))?.state).toBe('follows');
  });

  test('a node that is disconnected from its network is cut', () => {
    expect(replica({}, { detached: ['10.1.0.12'] }).cut).toBe(true);
    expect(replica({})).not.toHaveProperty('cut');
  });
});
