import type { Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { cutLinks, delayLinks, exactTrouble } from '../../../core/recipes/troubles/verdict-troubles.ts';
import type { Dialect } from '../dialect.ts';

/** Partitions and slow links, and what the actions do then. */
export const linkTroubles = ({ client }: Dialect): readonly Trouble[] => [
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
      // After the election, the API of each follower can hang for some seconds more, and Quorate rightly warns of that.
      { on: 'followers', run: `until timeout 8 ${client} profile create "ready-$RANDOM"; do sleep 1; done` },
    ],
    headline: 'Cannot lose another node',
    claims: [{ text: 'the members are listed', holds: ({ members }) => members[0]?.answers === true }],
    stableMs: 24_000,
    sequel: [{ on: 'leader', do: 'evacuate', refused: 'keep it from a quorum' }],
  }),
  // A heartbeat takes three round trips. With 300 ms, a busy machine misses its limit of 2 s, and members count as
  // offline.
  exactTrouble({
    name: 'links-slow',
    title: 'All links have a delay of 200 ms',
    stage: [delayLinks(200)],
    headline: 'Can lose any 1 node',
    warnings: ['link/slow'],
    stableMs: 24_000,
    // A write on a follower takes 13 s, and another one that has waited 10 s for its lock fails.
    slowdown: 32,
    sequel: [{ writeOn: ['leader', 'followers'] }],
  }),
];
