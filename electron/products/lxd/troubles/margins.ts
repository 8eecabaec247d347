import type { Move, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import { anyNode, dropRoutes, marginTrouble, needs, outage } from '../../../core/recipes/troubles/verdict-troubles.ts';
import type { Dialect } from '../dialect.ts';
import { breaksOf } from './breaks.ts';

/**
 * Returns the troubles that test the verdict on an LXD or Incus cluster in states where a running member may or may not
 * still vote. `margin` is the expected number of nodes, or the particular nodes, that the cluster can still lose.
 */
export function marginTroubles(dialect: Dialect): readonly Trouble[] {
  const scripts = breaksOf(dialect);
  const killDaemon = `pkill -KILL -x ${dialect.daemon}`;
  const outdate = (members: string): Move => ({ on: 'leader', run: scripts.outdated(members) });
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
      stage: (['follower', 'other', 'leader'] as const).map((on) => ({ on, run: scripts.fullDisk })),
      margin: outage,
      warning: 'replica/cannot-write',
      also: ['replica/damaged'],
    }),
    marginTrouble({
      name: 'follower-untrusted',
      title: 'A follower is no longer trusted, and has restarted',
      stage: [{ on: 'follower', run: `${scripts.untrusted} && ${scripts.crash}` }],
      margin: withoutFollower,
      warning: 'replica/blocked',
    }),
    marginTrouble({
      name: 'leader-port-blocked',
      title: "The leader's port for clients is blocked",
      stage: [{ on: 'leader', run: scripts.clientPortBlocked }],
      margin: anyNode,
      warning: 'client/unreachable',
    }),
  ];
}
