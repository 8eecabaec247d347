import type { Advice } from '../../../../../shared/verdict/remedy.ts';
import { adviseUnknownCause } from '../../../../core/recipes/causes.ts';
import type { FailoverObstacle } from './forecast.ts';
import type { ConfigurationRepair } from './repairs.ts';

/**
 * Joins the causes that these repairs remove, e.g. `node-3 is in standby, and the cluster has maintenance-mode=true`.
 */
export const formatRepairCauses = (repairs: readonly ConfigurationRepair[]): string =>
  repairs.map(({ cause }) => cause).join(', and ');

/**
 * Returns advice with one command that makes all repairs, because each of them is needed.
 * @param repairs the configuration changes that remove an obstacle. Null if its cause is unknown, and empty if no
 *   change is needed because a server only has to start. Neither case has a command to advise, so both get the general
 *   advice for an unknown cause
 */
export function adviseCibRepairs(repairs: readonly ConfigurationRepair[] | null): Advice {
  if (repairs === null || repairs.length === 0) return adviseUnknownCause();
  const command = repairs.map((repair) => repair.command).join(' && ');
  const remedyOfOnlyRepair = repairs.length === 1 ? repairs[0]?.remedy : undefined;
  // If there is exactly one repair and it has a remedy, use that. Otherwise offer to type the command.
  return { fix: command, remedies: [remedyOfOnlyRepair ?? { do: 'type', command }] };
}

/**
 * Returns the advice that removes an obstacle to a Pacemaker failover. It quotes Pacemaker's own message, if there is
 * one.
 */
export const adviseObstacleRemoval = ({ repairs, quote }: FailoverObstacle): Advice => ({
  ...adviseCibRepairs(repairs),
  ...(quote === undefined ? {} : { quote }),
});

/** Describes what Pacemaker would do and why, e.g. `Pacemaker would promote no server: node-3 is in standby`. */
export function describeFailoverObstacle({ predictedAction, repairs }: FailoverObstacle): string {
  const causes = repairs === null || repairs.length === 0 ? '' : `: ${formatRepairCauses(repairs)}`;
  return `Pacemaker would ${predictedAction}${causes}`;
}

/** Describes why a backup could not be promoted, e.g. `node-3 cannot take over: it is in standby`. */
export function describeBlockedTakeover(node: string, obstacle: FailoverObstacle): string {
  const { repairs } = obstacle;
  // An empty list means that the configuration needs no repair: the node's database server only has to start. Until
  // then it has no promotion score, the number by which Pacemaker chooses the server to promote.
  const isWaitingForServerStart = repairs?.length === 0;
  if (isWaitingForServerStart) return `${node} cannot take over yet: it has no promotion score`;
  // Null means that no repairs were found that would remove the obstacle.
  const isCauseUnknown = repairs === null;
  if (isCauseUnknown) return `${node} cannot take over: ${describeFailoverObstacle(obstacle)}`;
  // If the first cause is about this node, say "it is in standby" instead of repeating the node's name.
  const rewordedRepairs = repairs.map((repair, index) =>
    index === 0 && repair.subject?.node === node ? { ...repair, cause: `it ${repair.subject.phrase}` } : repair,
  );
  return `${node} cannot take over: ${formatRepairCauses(rewordedRepairs)}`;
}
