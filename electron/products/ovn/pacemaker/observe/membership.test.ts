import { describe, expect, it } from 'vitest';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { buildCorosyncView, type MembershipFacts } from './membership.ts';
import {
  readHealthyCrmMon,
  buildIsolatedOpinion,
  buildPacemakerOpinion,
} from '../../../../../test/fakes/products/pacemaker-opinions.ts';

const facts = (node: string, change: Partial<MembershipFacts> = {}): MembershipFacts => ({
  node,
  state: 'running',
  cut: false,
  answers: true,
  asking: false,
  lastResponseAt: 1,
  clusterView: buildPacemakerOpinion(node),
  ...change,
});
const three = (changed: Readonly<Record<string, Partial<MembershipFacts>>> = {}) =>
  ['p1', 'p2', 'p3'].map((node) => facts(node, changed[node]));
const brief = (all: readonly MembershipFacts[]) =>
  buildCorosyncView(all, null).replicas.map(({ node, kind, role, status, answers }) => [
    node,
    kind,
    role,
    status,
    answers,
  ]);

/** The clusterView of a node without a cluster. */
const none = {
  addresses: [],
  unstartedServices: [],
  configuredNodes: [],
  corosync: null,
  corosyncLinks: null,
  pacemaker: null,
  stoppedDaemons: ['corosync', 'pacemaker'] as const,
  unresponsiveDaemons: [],
  storedCib: null,
};

describe('the membership', () => {
  it('has one vote for each node, and shows the DC as leader', () => {
    const view = buildCorosyncView(three(), null);
    expect(brief(three())).toEqual([
      ['p1', 'voter', 'member', 'Quorate', true],
      ['p2', 'leader', 'DC', 'Quorate', true],
      ['p3', 'voter', 'member', 'Quorate', true],
    ]);
    expect(view.needed).toBe(2);
    expect(getQuorum(view)).toMatchObject({ state: 'quorum', voters: 3, needed: 2, canLose: 1, leader: 'p2' });
    expect(view.replicas[0]?.connections).toEqual(['->2', '->3']);
    expect(view.replicas[0]?.servers.map(({ node }) => node)).toEqual(['p1', 'p2', 'p3']);
  });

  it('shows which node has no configuration although others list it', () => {
    const configured = ['p1', 'p2', 'p3'].map((name, index) => ({ id: `${index + 1}`, name }));
    const half = three({
      p1: { clusterView: { ...none, configuredNodes: configured } },
      p2: { clusterView: none },
      p3: { clusterView: none },
    });
    const { replicas } = buildCorosyncView(half, null);
    expect(replicas.map(({ servers }) => servers.length)).toEqual([3, 0, 0]);
    expect(replicas.every(({ answers }) => !answers)).toBe(true);
  });

  it('counts a killed and a paused node as missing', () => {
    const all = three({ p3: { state: 'stopped', answers: false }, p1: { state: 'paused', answers: false } });
    expect(brief(all).map(([, kind]) => kind)).toEqual(['frozen', 'leader', 'gone']);
    expect(getQuorum(buildCorosyncView(all, null))).toMatchObject({ state: 'lost', voters: 3, answering: 1 });
  });

  it('shows a disconnected node as its own Corosync sees it, but counts only the other side', () => {
    const view = buildCorosyncView(three({ p1: { cut: true, clusterView: buildIsolatedOpinion('p1') } }), null);
    expect(view.replicas[0]).toMatchObject({
      role: 'DC',
      status: 'not quorate: Activity blocked',
      connected: false,
      cut: true,
    });
    expect(getQuorum(view)).toMatchObject({ state: 'quorum', answering: 2, canLose: 0, leader: 'p2' });
  });

  it('needs as many votes as Corosync says: one of two with two_node', () => {
    const pair = ['p1', 'p2'].map((node) => {
      const own = buildPacemakerOpinion(node);
      const corosync = own.corosync === null ? null : { ...own.corosync, quorumVotes: 1, flags: ['2Node', 'Quorate'] };
      const links =
        own.corosyncLinks === null
          ? null
          : {
              ...own.corosyncLinks,
              links: own.corosyncLinks.links.map((link) => ({ ...link, nodes: link.nodes.slice(0, 2) })),
            };
      return facts(node, { clusterView: { ...own, corosync, corosyncLinks: links } });
    });
    expect(getQuorum(buildCorosyncView(pair, null))).toMatchObject({ voters: 2, needed: 1, canLose: 1 });
  });

  it('says under which policies databases keep running without a quorum', () => {
    const under = (noQuorumPolicy: string) => {
      const clusterView = buildPacemakerOpinion('p1', { pacemaker: { ...readHealthyCrmMon(), noQuorumPolicy } });
      return buildCorosyncView(three({ p1: { clusterView } }), null).withoutQuorum;
    };
    expect(['stop', 'demote', 'freeze', 'ignore'].map(under)).toEqual([undefined, undefined, 'freezes', 'continues']);
  });

  it('distinguishes a node without a cluster from one whose Corosync is stopped', () => {
    const fresh = ['p1', 'p2'].map((node) => facts(node, { clusterView: none }));
    expect(brief(fresh)).toEqual([
      ['p1', 'none', null, null, true],
      ['p2', 'none', null, null, true],
    ]);
    const stopped = three({ p3: { clusterView: none } });
    expect(brief(stopped)[2]).toEqual(['p3', 'stopped', null, null, false]);
    expect(getQuorum(buildCorosyncView(stopped, null))).toMatchObject({ voters: 3, answering: 2 });
  });

  it('is unknown, not in an election, while Pacemaker runs but responds on no node', () => {
    const silent = (node: string) => ({
      clusterView: buildPacemakerOpinion(node, { pacemaker: null, unresponsiveDaemons: ['pacemaker'] }),
    });
    const none = buildCorosyncView(three({ p1: silent('p1'), p2: silent('p2'), p3: silent('p3') }), null);
    expect(getQuorum(none)).toMatchObject({ state: 'unknown', leader: null, asking: true });
    // The last answer of a node that was stopped since then does not count as a pending question.
    const stopped = { ...silent('p1'), state: 'stopped' as const, answers: false };
    const ended = three({ p1: stopped, p2: silent('p2'), p3: silent('p3') });
    expect(buildCorosyncView(ended, null).replicas[0]?.asking).toBeUndefined();
    // One node that responds is enough to know the DC. The others are present according to Corosync.
    const one = buildCorosyncView(three({ p1: silent('p1'), p3: silent('p3') }), null);
    expect(getQuorum(one)).toMatchObject({ state: 'quorum', answering: 3, leader: 'p2', asking: false });
  });

  it('is not lost while nodes respond late but are present according to a Corosync with quorum', () => {
    const late = { answers: false, lastResponseAt: 5 };
    const view = buildCorosyncView(three({ p2: late, p3: late }), null);
    expect(getQuorum(view)).toMatchObject({ state: 'unknown', asking: true });
    // Its own Corosync says that it is alone.
    const lost = buildCorosyncView(
      three({ p1: { clusterView: buildIsolatedOpinion('p1') }, p2: late, p3: late }),
      null,
    );
    expect(getQuorum(lost)).toMatchObject({ state: 'lost', answering: 1, asking: false });
    // Nodes that have stopped according to the engine are not late.
    const ended = { ...late, state: 'stopped' as const };
    expect(getQuorum(buildCorosyncView(three({ p2: ended, p3: ended }), null)).state).toBe('lost');
  });

  it('is read from corosync.conf while Corosync is stopped on every node', () => {
    const halted = { ...none, configuredNodes: buildPacemakerOpinion('p1').configuredNodes };
    const all = ['p1', 'p2', 'p3'].map((node) => facts(node, { clusterView: node === 'p3' ? none : halted }));
    expect(brief(all).map(([, kind]) => kind)).toEqual(['stopped', 'stopped', 'stopped']);
    const view = buildCorosyncView(all, null);
    expect(view.replicas[0]?.servers).toEqual([1, 2, 3].map((k) => ({ id: `${k}`, address: `p${k}`, node: `p${k}` })));
    expect(getQuorum(view)).toMatchObject({ state: 'unknown', leader: null });
    // A running Corosync counts more than the configuration of a node that was stopped before the others changed
    // theirs.
    const four = [...halted.configuredNodes, { id: '4', name: 'p4' }];
    const later = three({ p3: { clusterView: { ...none, configuredNodes: four } } });
    expect(buildCorosyncView(later, null).replicas[0]?.servers.map(({ id }) => id)).toEqual(['1', '2', '3']);
  });
});
