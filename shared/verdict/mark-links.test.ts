import { describe, expect, it } from 'vitest';
import { withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster, dqlite } from '../../test/fakes/shared/replicas.ts';
import { hanging } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import { canWrite } from './can-write.ts';
import { KnownLinks } from './known-links.ts';
import { getClientTraffic } from './mark-links.ts';
import { computeVerdict } from './verdict.ts';

const raft = cluster(['up', 'up', 'up'], true, { ports: { peers: 6643, clients: 6641 } });
const copies = (facts: Partial<DatabaseView> = {}) =>
  activeBackup(['active', 'backup', 'backup'], 1, { ports: { peers: 6641, clients: 6641 }, ...facts });
const corosync = cluster(['up', 'up', 'up'], true, {
  id: 'corosync',
  short: 'Corosync',
  protocol: 'corosync',
  ports: { peers: 5405 },
});
const managed = [withReplicaOverrides(corosync, {}), copies({ promotedBy: 'Pacemaker', promotesInSync: true })];

function lines(lab: LabView): readonly string[] {
  const { text, detail } = computeVerdict(lab, 0);
  return [text, detail];
}

describe('a database with votes', () => {
  it.each([
    ['a cut', linkFaultBetween(2, 3)],
    ['one direction', linkFaultBetween(2, 3).slice(1)],
    ['its port', linkFaultBetween(2, 3, { port: 6643 })],
  ])('cannot lose its leader with %s between the followers', (_title, links) => {
    const verdict = computeVerdict(buildViewWithLinkFaults([raft], links), 0);
    expect(verdict).toMatchObject({ text: 'Can lose only node-2 or node-3', mark: 'warn', healthy: false });
  });

  it('does not count other ports and light loss', () => {
    const links = [...linkFaultBetween(2, 3, { port: 6644 }), ...linkFaultBetween(1, 2, { loss: 20 })];
    expect(computeVerdict(buildViewWithLinkFaults([raft], links), 0).margin).toBe(1);
  });

  it('has no leader as soon as that is isolated, whatever the old one reports about the others', () => {
    const impaired = { cause: 'unreachable', message: 'It does not respond to node-1' } as const;
    const lab = buildViewWithLinkFaults(
      [withReplicaOverrides(raft, { 'node-2': { impaired }, 'node-3': { impaired } })],
      partitionFaults([1], [2, 3]),
    );
    const { text, databaseCells } = computeVerdict(lab, 0);
    expect([text, databaseCells[0]?.statusText]).toEqual(['Electing a leader', '2 of 3 voting · can lose 0']);
  });

  it('counts on the far end of a bridge for the next election, unless something else is wrong with it', () => {
    const farEnd = (cause: 'unreachable' | 'cannot-write') =>
      buildViewWithLinkFaults(
        [withReplicaOverrides(raft, { 'node-3': { impaired: { cause, message: '' } } })],
        linkFaultBetween(1, 3),
      );
    expect(computeVerdict(farEnd('unreachable'), 0).expendable).toEqual(['node-1', 'node-3']);
    expect(computeVerdict(farEnd('cannot-write'), 0).expendable).toEqual(['node-3']);
  });

  it('names the links when no side has a majority', () => {
    expect(
      lines(buildViewWithLinkFaults([raft], [...partitionFaults([1], [2, 3]), ...linkFaultBetween(2, 3)])),
    ).toEqual(['OVN NB has no quorum', 'node-1 is cut off from node-2 and node-3; node-2 is cut off from node-3']);
  });

  it('has no quorum if only servers with an older log reach a majority', () => {
    const ring = [
      linkFaultBetween(1, 3),
      linkFaultBetween(1, 4),
      linkFaultBetween(2, 4),
      linkFaultBetween(2, 5),
      linkFaultBetween(3, 5),
    ].flat();
    const five = cluster(['silent', 'up', 'up', 'up', 'up'], false);
    expect(lines(buildViewWithLinkFaults([five], ring))[0]).toBe('Electing a leader');
    const behind = withReplicaOverrides(five, { 'node-3': { index: 9 }, 'node-4': { index: 9 } });
    expect(lines(buildViewWithLinkFaults([behind], ring))[0]).toBe('OVN NB has no quorum');
  });

  it('names all nodes that a ring can lose, also those that do not reach the leader', () => {
    const ring = [
      linkFaultBetween(1, 3),
      linkFaultBetween(1, 4),
      linkFaultBetween(2, 4),
      linkFaultBetween(2, 5),
      linkFaultBetween(3, 5),
    ].flat();
    const { text, expendable } = computeVerdict(
      buildViewWithLinkFaults([cluster(['up', 'up', 'up', 'up', 'up'], true)], ring),
      0,
    );
    expect(expendable).toEqual(['node-2', 'node-3', 'node-4', 'node-5']);
    expect(text).toBe('Can lose any node but node-1');
  });

  it('does not say that servers which respond on other sides are silent', () => {
    const { databaseCells } = computeVerdict(
      buildViewWithLinkFaults([raft], [...partitionFaults([1], [2, 3]), ...linkFaultBetween(2, 3)]),
      0,
    );
    expect(databaseCells[0]?.statusText).toBe('1 of 3 voting · needs 1 more');
  });

  it('accepts no writes if the port of the clients is cut at the leader', () => {
    expect(lines(buildViewWithLinkFaults([raft], partitionFaults([1], [2, 3], { port: 6641 })))).toEqual([
      'Clients cannot write to OVN NB',
      'No other node reaches the leader, node-1',
    ]);
  });

  it('keeps its margin with 700 ms on all links, but may not elect with 1500 ms', () => {
    const slow = (delayMs: number) =>
      buildViewWithLinkFaults(
        [raft],
        [...partitionFaults([1], [2, 3], { delayMs, loss: 0 }), ...linkFaultBetween(2, 3, { delayMs, loss: 0 })],
      );
    expect(lines(slow(700))).toEqual([
      'Can lose any 1 node',
      'Links between node-1, node-2 and node-3 are delayed by 700 ms',
    ]);
    expect(canWrite(slow(1500), ['node-1'])).toMatchObject({ canWrite: false, isUncertain: true });
    expect(canWrite(slow(1500), ['node-2'])).toEqual({ canWrite: true });
  });

  it('only needs its part where that reaches the leader', () => {
    const lab = buildViewWithLinkFaults(
      [{ ...raft, parts: [{ name: 'northd', nodes: ['node-2', 'node-3'] }] }],
      linkFaultBetween(1, 3, { port: 6641 }),
    );
    expect(needsWhy(lab, 'node-2')).toBe('Only node-2 reaches the leader, node-1');
    const far = buildViewWithLinkFaults(
      [{ ...raft, parts: [{ name: 'northd', nodes: ['node-3'] }] }],
      linkFaultBetween(1, 3, { port: 6641 }),
    );
    expect(lines(far)[0]).toBe('Changes do not take effect');
  });
});

function needsWhy(lab: LabView, node: string): string | null {
  const result = canWrite(lab, [node]);
  return result.canWrite ? null : result.why;
}

describe('a database with a primary', () => {
  it('shows an isolated one at once, although nothing was written', () => {
    const { text, databaseCells } = computeVerdict(
      buildViewWithLinkFaults([copies()], partitionFaults([1], [2, 3])),
      0,
    );
    expect([text, databaseCells[0]?.statusText]).toEqual([
      'Clients cannot write to OVN NB',
      '1 active, 0 of 2 backups in sync · promotion by hand',
    ]);
  });

  it('does not mind a cut between its backups', () => {
    expect(computeVerdict(buildViewWithLinkFaults([copies()], linkFaultBetween(2, 3)), 0).expendable).toEqual([
      'node-2',
      'node-3',
    ]);
  });

  it('does not say that a side of a split accepts writes if its commits wait', () => {
    const split = withReplicaOverrides(activeBackup(['active', 'active', 'backup'], 2), {
      'node-1': { commitsWait: true },
    });
    expect(lines(buildViewWithLinkFaults([split], []))).toEqual([
      'OVN NB is split',
      'node-2 accepts writes; node-1 acknowledges no write, but still answers reads',
    ]);
  });
});

describe('a cluster manager', () => {
  it('only counts members that all reach each other', () => {
    const { text, databaseCells } = computeVerdict(buildViewWithLinkFaults(managed, linkFaultBetween(2, 3)), 0);
    expect([text, databaseCells[0]?.statusText]).toEqual(['Cannot lose another node', '2 of 3 voting · can lose 0']);
  });

  it('gives up an active server that only its own port is cut for', () => {
    const [group = corosync, ...rest] = managed;
    const replicas = group.replicas.map((one) => ({ ...one, address: '172.28.31.11' }));
    expect(
      lines(buildViewWithLinkFaults([{ ...group, replicas }, ...rest], partitionFaults([1], [2, 3], { port: 5405 }))),
    ).toEqual(['Clients cannot write to OVN NB', 'node-1 is cut off from the quorum of Corosync']);
  });

  it('needs the link from the load balancer to the active server, and from a client to the balancer', () => {
    const cutOff = (...nodes: readonly string[]) =>
      buildViewWithLinkFaults(
        managed,
        nodes.map((to) => ({ from: 'balancer', to, delayMs: 0, loss: 100 })),
        { entry: 'balancer' },
      );
    expect(lines(cutOff('node-1'))[0]).toBe('Clients cannot write to OVN NB');
    expect(lines(cutOff('node-2', 'node-3'))[0]).toBe('Clients cannot write to OVN NB');
    // After the loss of node-1, no other node would reach node-2.
    expect(computeVerdict(cutOff('node-3'), 0).expendable).toEqual(['node-3']);
  });
});

it.for([
  [49, true],
  [50, false],
  [80, false],
] as const)('promises an election over a link that loses %i percent: %s', ([loss, can]) => {
  const lab = buildViewWithLinkFaults([raft], linkFaultBetween(2, 3, { loss }));
  expect([canWrite(lab, []).canWrite, canWrite(lab, ['node-1']).canWrite]).toEqual([true, can]);
});

it('reports no outage of a leader that has no quorum anyway, or to which the others forward writes', () => {
  const outageOf = (view: DatabaseView) =>
    buildViewWithLinkFaults([view], partitionFaults([1], [2, 3], { port: 6641 })).databases[0]?.outage;
  expect(outageOf(raft)).toBeDefined();
  expect(outageOf(withReplicaOverrides(raft, { 'node-2': hanging, 'node-3': hanging }))).toBeUndefined();
  expect(outageOf({ ...raft, traits: { ...raft.traits, forwardsWrites: true } })).toBeUndefined();
});

it('expects clients in their own network, if the lab has that', () => {
  const view = copies({ ports: { peers: 1, clients: 2, clientNetwork: 'public' } });
  const networkAmong = (...roles: readonly string[]) =>
    getClientTraffic(view, new KnownLinks({ nodes: [], networks: roles.map((role) => ({ name: role, role })) }))
      .network;
  expect([networkAmong('mgmt', 'public'), networkAmong('mgmt')]).toEqual(['public', undefined]);
});

it('names the nodes that a lab needs, if all others are cut off', () => {
  const roles = ['voter', 'voter', 'voter', 'stand-by', 'stand-by', 'spare'];
  const six = dqlite(['up', 'up', 'up', 'up', 'up', 'up'], true, roles);
  const headline = (...others: number[]) => lines(buildViewWithLinkFaults([six], partitionFaults([1, 2], others)))[0];
  expect(headline(3, 4, 5, 6)).toBe('Needs both node-1 and node-2');
  expect(headline(3, 4)).toMatch(/^Can lose only/);
});
