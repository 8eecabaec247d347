import type { FaultStep, Trouble } from '../../../core/recipes/troubles/trouble.ts';
import {
  survivesAnyNode,
  dropRoutes,
  marginTrouble,
  dependsOnNodes,
  expectsOutage,
} from '../../../core/recipes/troubles/verdict-troubles.ts';
import type { LxdDialect } from '../dialect.ts';
import { buildLxdFaultScripts } from './fault-scripts.ts';

/**
 * Returns the troubles that test the headline of an LXD or Incus cluster, in states where a running member may or may
 * not still vote. The three voters are called by their roles before the fault: `leader`, `follower`, and `other` for
 * the second follower. In a script, `$follower` is that node's name. Each trouble gives:
 * - `stage`: the steps that cause the fault;
 * - `margin`: which nodes the cluster can then still lose;
 * - `warning`: the code of the warning that must appear. Those in `allowedWarnings` may appear too.
 */
export function lxdMarginTroubles(dialect: LxdDialect): readonly Trouble[] {
  const scripts = buildLxdFaultScripts(dialect);
  // The daemon is started again automatically after the kill.
  const killDaemonScript = `pkill -KILL -x ${dialect.daemonProcessName}`;
  // Makes the members that match the SQL condition look as if they ran an older version. When any other member
  // restarts, it waits for their upgrade.
  const markOutdatedStep = (sqlCondition: string): FaultStep => ({
    on: 'leader',
    run: scripts.lowerSchemaVersion(sqlCondition),
  });
  // The margin when the follower has lost its vote, so that the quorum needs both remaining voters.
  const needsLeaderAndOther = dependsOnNodes('leader', 'other');
  return [
    marginTrouble({
      name: 'peers-unreachable',
      title: 'A follower has no route to the others',
      stage: [dropRoutes],
      margin: needsLeaderAndOther,
      warning: 'replica/unreachable',
    }),
    marginTrouble({
      name: 'upgrade-waits',
      title: 'An upgraded member waits for the others',
      stage: [markOutdatedStep("name != '$follower'"), { on: 'follower', run: killDaemonScript }],
      // The restarted follower waits and serves no clients, but it still votes.
      margin: survivesAnyNode,
      warning: 'replica/blocked',
    }),
    marginTrouble({
      name: 'upgrade-stuck',
      title: 'The upgraded members all wait for a stopped one',
      stage: [
        { on: 'follower', act: 'kill' },
        markOutdatedStep("name = '$follower'"),
        { on: 'leader', run: killDaemonScript },
        { on: 'other', run: killDaemonScript },
      ],
      // Both running members wait for the upgrade of the killed one, so none serves clients.
      margin: expectsOutage,
      warning: 'replica/blocked',
    }),
    marginTrouble({
      name: 'follower-disconnected',
      title: "A follower's node is disconnected",
      stage: [{ on: 'follower', act: 'cut' }],
      margin: needsLeaderAndOther,
    }),
    marginTrouble({
      name: 'all-disks-full',
      title: 'The disks of all members are full',
      stage: (['follower', 'other', 'leader'] as const).map((on) => ({ on, run: scripts.fillDisk })),
      margin: expectsOutage,
      warning: 'replica/cannot-write',
      allowedWarnings: ['replica/damaged'],
    }),
    marginTrouble({
      name: 'follower-untrusted',
      title: 'A follower is no longer trusted, and has restarted',
      stage: [{ on: 'follower', run: `${scripts.distrustOwnCertificate} && ${scripts.crash}` }],
      margin: needsLeaderAndOther,
      warning: 'replica/blocked',
    }),
    marginTrouble({
      name: 'leader-port-blocked',
      title: "The leader's port for clients is blocked",
      stage: [{ on: 'leader', run: scripts.blockClientPort }],
      // The members reach each other on another port, so all three still vote.
      margin: survivesAnyNode,
      warning: 'client/unreachable',
    }),
  ];
}
