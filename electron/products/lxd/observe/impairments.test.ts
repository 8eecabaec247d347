import { describe, expect, test } from 'vitest';
import { recorded, recordedAnswer } from '../../../../test/fakes/products/recorded-lxd.ts';
import { dqlite } from '../../../../test/fakes/shared/replicas.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { verdictOf } from '../../../../shared/verdict/verdict.ts';
import { readClusterMembers, type ClusterMember } from './cluster-members.ts';
import { impairmentsOf, secondsSinceHeartbeat, withImpairments, type ImpairmentFacts } from './impairments.ts';
import { Lasting } from '../../../observe/lasting.ts';
import { rollingUpgrade } from './rolling-upgrade.ts';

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
    lab: 'a',
    product: 'LXD',
    offlineThreshold: 20,
    members: null,
    upgrade: null,
    lasts: () => true,
    nodeAt,
    unreachable: new Set<string>(),
  };
  const impairments = impairmentsOf({ ...facts, database, ...more });
  const assessed = withImpairments(database, impairments, serves);
  const { state, answering, canLose } = quorumOf(assessed);
  const lab = { state: 'complete' as const, nodes: nodes.map((name) => ({ name, state: 'running' as const })) };
  const { text, detail } = verdictOf({ ...lab, databases: [assessed] }, 0);
  return { impairments, state, answering, canLose, text, detail };
}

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
  const lasting = new Lasting();
  const round = (now: number, has: typeof database) =>
    lasting.round(now, (lasts) => look({ database: has, lasts }).canLose);
  expect([round(0, { ...rest, replicas: [...replicas] }), round(100, database), round(2100, database)]).toEqual([
    1, 1, 0,
  ]);
});

describe('an upgrade', () => {
  /** What node-1 of Incus 6.0 reported after this many of three members had 7.0. */
  const blocked = (upgraded: number) =>
    readClusterMembers(
      recorded('upgrade-incus.txt')
        .filter((line) => line.startsWith('{"server_name"'))
        .slice(3 * (upgraded - 1), 3 * upgraded)
        .map((line) => {
          const member = JSON.parse(line) as { server_name: string };
          return { ...member, url: `https://10.90.1.1${member.server_name.replace('node-', '')}:8443` };
        }),
    );
  const upgraded = (...numbers: readonly number[]) =>
    rollingUpgrade({
      notServing: numbers.map((n) => `node-${n}`),
      rows: nodes.map((name, i) => ({
        name,
        address: `10.90.1.1${i + 1}:8443`,
        api_extensions: 0,
        schema: numbers.includes(i + 1) ? 77 : 73,
      })),
      nodeAt,
    });

  test('leaves no vote to spare while its first member waits, and says for which nodes', () => {
    const one = look({ product: 'Incus', members: blocked(1), upgrade: upgraded(3) });
    expect(blocked(1).map(({ status }) => status)).toEqual(['Blocked', 'Blocked', 'Online']);
    expect(one).toMatchObject({
      state: 'quorum',
      canLose: 0,
      detail: 'node-3 waits for the upgrade of node-1 and node-2',
    });
    expect(one.impairments.get('node-1')?.fix).toBe('`quorate do a upgrade node-1`');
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
    const { impairments } = look({ product: 'Incus', members: blocked(1) });
    expect(impairments.get('node-2')).toEqual({
      cause: 'blocked',
      message: 'Incus calls node-2 Blocked: needs updating to newer version',
      fix: '`quorate do a upgrade node-2`',
      remedies: [{ do: 'flow', flow: 'upgrade', node: 'node-2' }],
    });
  });
});

test('reads for how long a member has sent no heartbeat', () => {
  const [first] = readClusterMembers(recordedAnswer('members-7nodes.txt'));
  expect(secondsSinceHeartbeat(first?.message ?? '')).toBeCloseTo(11.199);
  expect(secondsSinceHeartbeat('No heartbeat for 1h2m3.5s (2026-11-20)')).toBe(3723.5);
  expect(secondsSinceHeartbeat('Fully operational')).toBeNull();
});
