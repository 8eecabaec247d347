import type { Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { cutLinks, delayLinks, exactTrouble } from '../../../core/recipes/troubles/verdict-troubles.ts';
import type { LxdDialect } from '../dialect.ts';

/**
 * Returns the troubles with partitions and slow links in an LXD or Incus cluster. The three nodes are called by their
 * roles before the fault: `leader`, `follower` and `other` (the second follower).
 * Once a trouble is staged, the lab's headline must contain `headline`, and stay the same for `stableMs`. The steps in
 * `sequel` then test that the headline is true. A step with `refused` must fail with that text.
 */
export const lxdLinkTroubles = ({ client }: LxdDialect): readonly Trouble[] => [
  exactTrouble({
    name: 'followers-cut',
    title: 'The link between the followers is cut',
    stage: [cutLinks('follower', 'other')],
    headline: 'Can lose only',
    sequel: [
      { on: 'leader', remedy: 'remove-member', refused: 'too few voters' },
      { kill: 'leader', survives: false },
    ],
  }),
  exactTrouble({
    name: 'follower-bridges',
    title: 'Only one follower reaches both other members',
    stage: [cutLinks('leader', 'other')],
    headline: 'Can lose only',
    sequel: [{ kill: 'leader', survives: true }],
  }),
  exactTrouble({
    name: 'leader-receives-nothing',
    title: 'The leader receives no packets',
    stage: [
      { ...cutLinks('followers', 'leader'), oneWay: true },
      // Wait for a successful write: after the election, the API of each follower can hang for some more seconds, which
      // Quorate correctly warns about.
      { on: 'followers', run: `until timeout 8 ${client} profile create "ready-$RANDOM"; do sleep 1; done` },
    ],
    headline: 'Cannot lose another node',
    claims: [{ text: 'the members are listed', isSatisfied: ({ members }) => members[0]?.answers === true }],
    stableMs: 24_000,
    sequel: [{ on: 'leader', do: 'evacuate', refused: 'keep it from a quorum' }],
  }),
  // The delay is 200 ms because a heartbeat takes three round trips. With 300 ms, a busy machine exceeds the heartbeat
  // timeout of 2 s, and members count as offline.
  exactTrouble({
    name: 'links-slow',
    title: 'All links have a delay of 200 ms',
    stage: [delayLinks(200)],
    headline: 'Can lose any 1 node',
    warnings: ['link/slow'],
    stableMs: 24_000,
    // A write on a follower takes 13 s here, so the test client must expect writes to be this many times slower.
    slowdown: 32,
    sequel: [{ writeOn: ['leader', 'followers'] }],
  }),
];
