import { describe, expect, test } from 'vitest';
import { readLxdFixtureLines, readRecordedLxdResponse } from '../../../../test/fakes/products/recorded-lxd.ts';
import { buildLxdErrorLine, buildLxdEvidence } from '../../../../test/fakes/products/lxd-evidence.ts';
import { dqlite } from '../../../../test/fakes/shared/replicas.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import { readClusterMembers, type ClusterMember } from './cluster-members.ts';
import {
  findMemberFaults,
  parseSecondsSinceHeartbeat,
  applyMemberFaults,
  type ImpairmentFacts,
} from './impairments.ts';
import { ProblemDebouncer } from '../../../core/observers/problem-debouncer.ts';
import { findDqliteDiskProblem } from './member-files.ts';
import { listNodesWithAcceptedCertificates } from './evidence.ts';
import { detectRollingUpgrade } from './rolling-upgrade.ts';
import { findRepeatedExitLine } from './log-errors.ts';

const nodes = ['node-1', 'node-2', 'node-3'];
const nodeAt = (address: string) => `node-${Number(/\.\d*(\d):8443$/.exec(address)?.[1])}`;
const online = { status: 'Online', message: 'Fully operational' };
const members = (...statuses: readonly { status: string; message: string }[]): readonly ClusterMember[] =>
  statuses.map((one, i) => ({ ...one, address: `172.28.31.1${i + 1}:8443` }) as ClusterMember);
const lost = (seconds: number) => ({
  status: 'Offline',
  message: `No heartbeat for ${seconds}.198987574s (2026-11-20 12:03:04.420952729 +0000 UTC)`,
});

/** Impairments, quorum and verdict of a lab of three whose servers all respond. */
function look(more: Partial<ImpairmentFacts>, serves = true) {
  const database = more.database ?? dqlite(['up', 'up', 'up']);
  const facts = {
    labName: 'a',
    productName: 'LXD',
    offlineThresholdSeconds: 20,
    members: null,
    unclusteredNodes: [],
    upgrade: null,
    evidence: buildLxdEvidence(),
    dqliteFolder: '/db',
    hasPersisted: () => true,
    findNodeByAddress: nodeAt,
    unreachableAddresses: new Set<string>(),
  };
  const impairments = findMemberFaults({ ...facts, database, ...more });
  const assessed = applyMemberFaults(database, impairments, serves);
  const { state, answering, canLose } = getQuorum(assessed);
  const lab = { state: 'complete' as const, nodes: nodes.map((name) => ({ name, state: 'running' as const })) };
  const { text, detail } = computeVerdict({ ...lab, databases: [assessed] }, 0);
  return { impairments, state, answering, canLose, text, detail };
}

describe('a member whose daemon knows no cluster', () => {
  const unclustered = ['node-2'];

  test.each([
    ['Online', members(online, online, online)],
    ['Offline', members(online, lost(30), online)],
    ['nothing', null],
  ])('has lost its data and its vote, while LXD says %s', (_status, listed) => {
    const { impairments, ...rest } = look({ members: listed, unclusteredNodes: unclustered });
    expect(rest).toMatchObject({ canLose: 0, detail: 'LXD on node-2 has lost its data, and knows no cluster' });
    expect(impairments.get('node-2')?.remedies).toEqual([{ do: 'replace-member', node: 'node-2' }]);
  });

  test('has no vote as a leftover either', () => {
    const { replicas, ...rest } = dqlite(['up', 'up', 'up']);
    const left = replicas.map((one) => (one.node === 'node-2' ? { ...one, role: 'leftover' } : one));
    expect(
      look({ database: { ...rest, replicas: left }, members: members(online), unclusteredNodes: unclustered }).canLose,
    ).toBe(0);
  });

  test('may be joining, if it is not listed yet or has only just been listed', () => {
    expect(look({ members: members(online), unclusteredNodes: unclustered }).canLose).toBe(1);
    expect(
      look({ members: members(online, online, online), unclusteredNodes: unclustered, hasPersisted: () => false })
        .canLose,
    ).toBe(1);
  });
});

describe('a member that LXD calls Offline', () => {
  test('has no vote, although its daemon responds', () => {
    expect(look({ members: members(online, lost(24), online) })).toMatchObject({
      state: 'quorum',
      answering: 2,
      canLose: 0,
      detail: 'LXD calls node-2 Offline: the leader gets no heartbeat from it',
    });
    expect(look({ members: members(online, online, online) }).impairments.size).toBe(0);
  });

  test('keeps its vote if its heartbeat is only late, or if a new leader has not written any yet', () => {
    expect(look({ members: members(online, lost(22), online) }).canLose).toBe(1);
    expect(look({ members: members(lost(30), lost(30), online) }).canLose).toBe(1);
  });

  test('does not end the majority as long as there is a leader', () => {
    expect(look({ members: members(online, lost(24), lost(24)) })).toMatchObject({ state: 'quorum', canLose: 0 });
  });

  test('needs no second reason if it is disconnected or does not respond', () => {
    const database = dqlite(['up', 'cut', 'silent']);
    expect(look({ database, members: members(online, lost(24), lost(24)) }).impairments.size).toBe(0);
  });
});

test('a voter that knows no leader, although there is one, does not count; right after an election it does', () => {
  const { replicas, ...rest } = dqlite(['up', 'up', 'up']);
  const isolated = replicas.map((one) => (one.node === 'node-3' ? { ...one, leader: null } : one));
  const database = { ...rest, replicas: isolated };
  expect(look({ database })).toMatchObject({ canLose: 0, detail: 'node-3 receives nothing from the leader, node-1' });
  const lasting = new ProblemDebouncer();
  const round = (now: number, has: typeof database) =>
    lasting.runRound(now, (lasts) => look({ database: has, hasPersisted: lasts }).canLose);
  expect([round(0, { ...rest, replicas: [...replicas] }), round(100, database), round(2100, database)]).toEqual([
    1, 1, 0,
  ]);
});

describe('a disk', () => {
  const folder = { names: ['metadata1'], freeBytes: 2 ** 30, freeInodes: 1000, unwritableReason: null };
  const full = { diskProblem: findDqliteDiskProblem({ ...folder, freeBytes: 2 ** 21 }) };
  const filling = { diskProblem: findDqliteDiskProblem({ ...folder, names: ['open-7'], freeBytes: 0 }) };

  test.each([
    [{ freeBytes: 2 ** 23 - 1 }, 'its disk is full (less than 8 MiB free)'],
    [{ freeInodes: 0 }, 'its disk has no free inodes'],
    [{ unwritableReason: 'Read-only file system' }, 'its database folder is not writable (Read-only file system)'],
  ])('with %o costs a vote', (more, why) => {
    const evidence = buildLxdEvidence({ 3: { diskProblem: findDqliteDiskProblem({ ...folder, ...more }) } });
    expect(look({ evidence })).toMatchObject({ state: 'quorum', canLose: 0, detail: `node-3 cannot write: ${why}` });
  });

  test('has no problem with room for a segment, even if it does not count inodes', () => {
    expect(findDqliteDiskProblem({ ...folder, freeBytes: 2 ** 23, freeInodes: null })).toBeNull();
  });

  test('ends the quorum on two members, although the API still reads', () => {
    expect(look({ evidence: buildLxdEvidence({ 2: full, 3: full }) })).toMatchObject({ state: 'lost', answering: 1 });
  });

  test('leaves the cluster working while all members have segments left', () => {
    const evidence = buildLxdEvidence({ 1: filling, 2: filling, 3: filling });
    expect(look({ evidence })).toMatchObject({ state: 'quorum', canLose: 0 });
    const leader = look({ evidence: buildLxdEvidence({ 1: filling }) });
    expect([leader.state, leader.impairments.get('node-1')?.message]).toEqual([
      'quorum',
      expect.stringContaining('node-1 will soon be unable to write'),
    ]);
  });
});

describe('a cause', () => {
  const offline = members(online, lost(24), online);
  const heartbeat = (text: string) => ({ productWarnings: [{ node: 'node-1', failedNode: 'node-2', text }] });
  const remediesOf = (more: Partial<ImpairmentFacts>, node: string) => look(more).impairments.get(node)?.remedies;
  const trust = [{ do: 'action', action: 'trust-members' }];

  test('is a certificate that the store or any one member lacks, before anything fails', () => {
    for (const evidence of [
      buildLxdEvidence({}, { trustStore: ['f1', 'f2'] }),
      buildLxdEvidence({ 2: { trustedFingerprints: ['f1', 'f2'] } }),
    ]) {
      expect(look({ evidence })).toMatchObject({
        canLose: 0,
        detail: 'The cluster does not trust the certificate of node-3',
      });
      expect(remediesOf({ evidence }, 'node-3')).toEqual(trust);
      expect(listNodesWithAcceptedCertificates(evidence, 'node-1')).toEqual(['node-1', 'node-2']);
    }
  });

  test('that only stops new connections ends the quorum with the leader', () => {
    const evidence = buildLxdEvidence({}, { trustStore: [] });
    expect(look({ evidence })).toMatchObject({ state: 'quorum', canLose: 0 });
    expect(look({ evidence, database: dqlite(['up', 'up', 'up'], false) }).state).toBe('lost');
  });

  test('is not the old copy of the store on a member that is starting', () => {
    expect(
      look({ evidence: buildLxdEvidence({ 2: { isServing: false, trustedFingerprints: ['f1', 'f2'] } }) }).impairments
        .size,
    ).toBe(0);
  });

  test('of a refused heartbeat is only the trust store if that lacks a member', () => {
    const text = 'Heartbeat request failed with status: 403 Forbidden';
    const evidence = buildLxdEvidence({}, heartbeat(text));
    expect(remediesOf({ members: offline, evidence: { ...evidence, trustStore: ['f2', 'f3'] } }, 'node-2')).toEqual(
      trust,
    );
    expect(look({ members: offline, evidence }).impairments.get('node-2')).toEqual({
      cause: 'offline',
      message: 'LXD calls node-2 Offline: the leader gets no heartbeat from it',
      fix: 'The cause is not known.',
      isCauseUnknown: true,
      quote: { node: 'node-1', text },
    });
  });

  test('is the cluster certificate that fewer members have, also on the leader', () => {
    const evidence = buildLxdEvidence({ 1: { clusterCertificateFingerprint: 'other' } });
    expect([...look({ evidence }).impairments.keys()]).toEqual(['node-1']);
    expect(remediesOf({ evidence }, 'node-1')).toEqual([{ do: 'action', action: 'copy-certificate', node: 'node-1' }]);
  });

  test('is a missing address, which a restart only brings back if the node was created with it', () => {
    const gone = (isOwnAddress: boolean) => ({
      evidence: buildLxdEvidence({
        2: { addressError: 'Cannot assign requested address', isAddressPersistent: isOwnAddress },
      }),
    });
    expect(remediesOf(gone(true), 'node-2')).toEqual([{ do: 'restart', nodes: ['node-2'] }]);
    expect(remediesOf(gone(false), 'node-2')).toBeUndefined();
  });

  test('is quoted from a daemon that keeps exiting before it logs', () => {
    const line = { ...buildLxdErrorLine(3, 'exec: lxd: not found'), untimed: true as const };
    const after = (...lines: Parameters<typeof findRepeatedExitLine>[0]) =>
      look({
        database: dqlite(['up', 'up', 'silent']),
        evidence: buildLxdEvidence({ 3: { isServing: false, exitLine: findRepeatedExitLine(lines) } }),
      }).impairments.get('node-3');
    expect(after(line, line, line)).toMatchObject({ isCauseUnknown: true, quote: { text: line.text } });
    expect(after(line)).toBeUndefined();
    expect(after(line, line, line, buildLxdErrorLine(3, 'level=info msg="Starting"'))).toBeUndefined();
  });

  test('is quoted from the log of a daemon that fails at each start, but not after a single failure', () => {
    const line = buildLxdErrorLine(
      3,
      'level=error msg="Failed to start the daemon" err="raft_start(): io: load closed segment"',
    );
    const after = (...errors: (typeof line)[]) =>
      look({
        database: dqlite(['up', 'up', 'silent']),
        evidence: buildLxdEvidence({ 3: { isServing: false, loggedErrors: errors } }),
      });
    expect(after(line).impairments.size).toBe(0);
    expect(after(line, line).impairments.get('node-3')).toMatchObject({
      cause: 'damaged',
      remedies: [{ do: 'replace-member', node: 'node-3' }],
      quote: { node: 'node-3', text: line.text, log: { file: 'lxd', at: line.at } },
    });
  });
});

describe('an upgrade', () => {
  /** What node-1 of Incus 6.0 reported after this many of three members had 7.0. */
  const blocked = (upgraded: number) =>
    readClusterMembers(
      readLxdFixtureLines('upgrade-incus.txt')
        .filter((line) => line.startsWith('{"server_name"'))
        .slice(3 * (upgraded - 1), 3 * upgraded)
        .map((line) => {
          const member = JSON.parse(line) as { server_name: string };
          return { ...member, url: `https://10.90.1.1${member.server_name.replace('node-', '')}:8443` };
        }),
    );
  const upgraded = (...numbers: readonly number[]) =>
    detectRollingUpgrade({
      nonServingNodes: numbers.map((n) => `node-${n}`),
      versionRows: nodes.map((name, i) => ({
        name,
        address: `10.90.1.1${i + 1}:8443`,
        api_extensions: 0,
        schema: numbers.includes(i + 1) ? 77 : 73,
      })),
      findNodeByAddress: nodeAt,
    });

  test('costs no vote while its first member waits, and says for which nodes', () => {
    const one = look({ productName: 'Incus', members: blocked(1), upgrade: upgraded(3) });
    expect(blocked(1).map(({ status }) => status)).toEqual(['Blocked', 'Blocked', 'Online']);
    expect(one).toMatchObject({ state: 'quorum', answering: 3, canLose: 1 });
    expect(one.impairments.get('node-3')?.message).toBe('node-3 waits for the upgrade of node-1 and node-2');
    expect(one.impairments.get('node-1')?.fix).toBe('`quorate do a upgrade node-1`');
  });

  test('makes clients depend on the last member with the older version', () => {
    expect(look({ upgrade: upgraded(2, 3) })).toMatchObject({ answering: 3, text: 'Can lose only node-2 or node-3' });
  });

  test('is what the cluster waits for if all running members wait for a stopped one', () => {
    const database = dqlite(['up', 'up', 'gone']);
    expect(look({ database, upgrade: upgraded(1, 2) }, false)).toMatchObject({
      state: 'lost',
      answering: 0,
      text: 'Waiting for the upgrade of node-3',
    });
  });

  test('is why a member with the older version knows no leader after it was started', () => {
    const { replicas, ...rest } = dqlite(['up', 'up', 'up']);
    const isolated = replicas.map((one) => (one.node === 'node-3' ? { ...one, leader: null } : one));
    const { impairments } = look({ database: { ...rest, replicas: isolated }, upgrade: upgraded(1, 2) }, false);
    expect(impairments.get('node-3')?.message).toBe('node-1 and node-2 wait for the upgrade of node-3');
  });

  test('is reported in the words of the product if the upgraded member is not running', () => {
    const { impairments } = look({ productName: 'Incus', members: blocked(1) });
    expect(impairments.get('node-2')).toEqual({
      cause: 'blocked',
      message: 'Incus calls node-2 Blocked: needs updating to newer version',
      fix: '`quorate do a upgrade node-2`',
      remedies: [{ do: 'action', action: 'upgrade', node: 'node-2' }],
    });
  });
});

test('reads for how long a member has sent no heartbeat', () => {
  const [first] = readClusterMembers(readRecordedLxdResponse('members-7nodes.txt'));
  expect(parseSecondsSinceHeartbeat(first?.message ?? '')).toBeCloseTo(11.199);
  expect(parseSecondsSinceHeartbeat('No heartbeat for 1h2m3.5s (2026-11-20)')).toBe(3723.5);
  expect(parseSecondsSinceHeartbeat('Fully operational')).toBeNull();
});
