import type { Move, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { anyNode, dropRoutes, marginTrouble, needs, outage } from '../../../core/recipes/troubles/verdict-troubles.ts';
import type { Dialect } from '../dialect.ts';
import { breaksOf } from './breaks.ts';

/** States in which the verdict has to know which members still vote. */
export function marginTroubles(dialect: Dialect): readonly Trouble[] {
  const breaks = breaksOf(dialect);
  const killDaemon = `pkill -KILL -x ${dialect.daemon}`;
  const outdate = (members: string): Move => ({ on: 'leader', run: breaks.outdated(members) });
  const withoutFollower = needs('leader', 'other');
  return [
    marginTrouble({
      name: 'peers-unreachable',
      title: 'A follower has no route to the others',
      stage: [dropRoutes],
      margin: withoutFollower,
      warning: 'replica/unreachable',
    }),
    marginTrouble({
      name: 'upgrade-waits',
      title: 'An upgraded member waits for the others',
      stage: [outdate("name != '$follower'"), { on: 'follower', run: killDaemon }],
      margin: anyNode,
      warning: 'replica/blocked',
    }),
    marginTrouble({
      name: 'upgrade-stuck',
      title: 'The upgraded members all wait for a stopped one',
      stage: [
        { on: 'follower', act: 'kill' },
        outdate("name = '$follower'"),
        { on: 'leader', run: killDaemon },
        { on: 'other', run: killDaemon },
      ],
      margin: outage,
      warning: 'replica/blocked',
    }),
    marginTrouble({
      name: 'follower-disconnected',
      title: "A follower's node is disconnected",
      stage: [{ on: 'follower', act: 'cut' }],
      margin: withoutFollower,
    }),
    marginTrouble({
      name: 'all-disks-full',
      title: 'The disks of all members are full',
      stage: (['follower', 'other', 'leader'] as const).map((on) => ({ on, run: breaks.fullDisk })),
      margin: outage,
      warning: 'replica/cannot-write',
      also: ['replica/damaged'],
    }),
    marginTrouble({
      name: 'follower-untrusted',
      title: 'A follower is no longer trusted, and has restarted',
      stage: [{ on: 'follower', run: `${breaks.untrusted} && ${breaks.crash}` }],
      margin: withoutFollower,
      warning: 'replica/blocked',
    }),
    marginTrouble({
      name: 'leader-port-blocked',
      title: "The leader's port for clients is blocked",
      stage: [{ on: 'leader', run: breaks.clientPortBlocked }],
      margin: anyNode,
      warning: 'client/unreachable',
    }),
  ];
}
