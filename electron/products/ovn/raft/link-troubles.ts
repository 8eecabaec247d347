import { canLose, cannotLose } from '../../../core/recipes/troubles/claims.ts';
import type { TroubleClaim, FaultStep, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { cutLinks, delayLinks, exactTrouble } from '../../../core/recipes/troubles/verdict-troubles.ts';
import { debianOvnFolders, moveLeadershipScript } from '../troubles/layout.ts';

/**
 * Fault steps that move the Southbound's leader and the active northd to the Northbound's leader. The effect of a
 * partial partition depends on where they are.
 */
const colocateLeaders: readonly FaultStep[] = [
  { on: 'all', run: moveLeadershipScript(debianOvnFolders, 'sb', '$leaderAddress') },
  { on: 'followers', run: 'ovn-appctl -t ovn-northd pause' },
  { on: 'leader', run: 'until ovn-appctl -t ovn-northd status | grep active; do sleep 0.2; done' },
  { on: 'followers', run: 'ovn-appctl -t ovn-northd resume' },
];

const oneTunnelDown: TroubleClaim = {
  text: 'one of three tunnels is down',
  isSatisfied: ({ tunnels }) =>
    tunnels
      .map(({ state }) => state)
      .toSorted()
      .join() === 'down,up,up',
};

/**
 * Troubles of the Raft recipe with partitions and slow links. Nodes are named by their role in the Northbound:
 * `leader`, and the two followers `follower` and `other`. For each trouble, a recipe test does this:
 * 1. It runs the steps in `stage`.
 * 2. It waits until the headline contains `headline`, in which `*` is a wildcard, the `claims` hold, and the lab has
 *    exactly the `warnings` (by default `link/cut`). Those in `symptoms` may come and go. All this must then stay true
 *    for some seconds (`stableMs`).
 * 3. Instead of a repair, it runs the steps in `sequel`, which test whether the headline was true.
 */
export const ovnRaftLinkTroubles: readonly Trouble[] = [
  exactTrouble({
    name: 'raft-port-cut',
    title: 'The Raft port is cut between the followers',
    stage: [cutLinks('follower', 'other', { port: 6643 })],
    headline: 'Can lose only',
    claims: [canLose('followers')],
    // After the leader is killed, writes must fail, because the followers cannot elect a new one.
    sequel: [{ kill: 'leader', survives: false }],
  }),
  exactTrouble({
    name: 'follower-bridges',
    title: 'Only one follower reaches both other servers',
    stage: [...colocateLeaders, cutLinks('leader', 'other')],
    headline: 'Can lose only',
    // With one follower's log behind, the election can take several terms. By then northd waits 8 s between its
    // attempts to connect, and 8 s for the dead server, so one round of the three servers adds up to 32 s.
    failover: 60,
    sequel: [{ kill: 'leader', survives: true }],
  }),
  exactTrouble({
    name: 'leader-receives-nothing',
    title: 'The leader receives no packets',
    stage: [{ ...cutLinks('followers', 'leader'), oneWay: true }],
    headline: 'Cannot lose another node',
    sequel: [
      // Writes must succeed on the followers, and fail on the leader.
      { writeOn: ['followers'], failOn: ['leader'] },
      // Quorate must refuse these two changes, with a message that contains the text in `refused`.
      { on: 'all', remedy: 'add-member', refused: 'while links are cut' },
      { on: 'leader', remedy: 'remove-member', refused: 'keep it from a quorum' },
      { on: 'leader', remedy: 'remove-member', force: true },
      { writeOn: ['followers'] },
    ],
  }),
  exactTrouble({
    name: 'all-isolated',
    title: 'Every node is isolated',
    stage: [cutLinks('all', 'all')],
    headline: 'no quorum',
    expect: 'no-writes',
    warnings: ['database/no-quorum', 'link/cut'],
  }),
  exactTrouble({
    name: 'client-port-cut',
    title: "The leader's port for clients is cut",
    stage: [...colocateLeaders, cutLinks('leader', 'followers', { port: 6641 })],
    headline: 'Clients cannot write to OVN NB',
    expect: 'no-writes',
    sequel: [{ writeOn: ['leader'], failOn: ['followers'] }],
  }),
  exactTrouble({
    name: 'tunnel-cut',
    title: 'A tunnel is cut in one direction',
    stage: [{ ...cutLinks('leader', 'follower', { network: 'underlay' }), oneWay: true }],
    headline: 'Can lose any 1 node',
    claims: [oneTunnelDown],
    sequel: [
      // Pings between the two nodes' workloads must be lost. `node-2` has the workload `vm2`, at 10.0.0.2.
      {
        on: 'leader',
        run: '{ ping -c 2 -W 1 -I "vm${leader#node-}" "10.0.0.${follower#node-}" || :; } | grep "100% packet loss"',
      },
    ],
  }),
  exactTrouble({
    name: 'links-slow',
    title: 'All links have a delay of 350 ms',
    // With 700 ms, ovn-nbctl fails to connect to other nodes, which the headline does not show
    // (docs/reference/limits.md).
    stage: [delayLinks(350)],
    headline: 'Can lose any 1 node',
    warnings: ['link/slow'],
    symptoms: ['replica/half-connected'],
    stableMs: 24_000,
    // The factor for the test client's timeouts.
    slowdown: 6,
  }),
  exactTrouble({
    name: 'ring',
    title: 'Five nodes only reach their two neighbours',
    nodes: 5,
    stage: [{ on: 'all', partition: 'ring' }],
    // Matches both "Can lose" and "Cannot lose".
    headline: 'Can* lose',
    claims: [cannotLose('leader')],
    sequel: [{ kill: 'leader', survives: false }],
  }),
];
