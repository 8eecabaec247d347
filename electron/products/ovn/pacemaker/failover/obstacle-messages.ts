import type { Advice } from '../../../../../shared/verdict/remedy.ts';
import { unknownCause } from '../../../../core/recipes/causes.ts';
import type { FailoverObstacle } from './forecast.ts';
import type { ConfigurationRepair } from './repairs.ts';

/**
 * Joins the causes that these repairs remove, e.g. `node-3 is in standby, and the cluster has maintenance-mode=true`.
 */
export const formatRepairCauses = (repairs: readonly ConfigurationRepair[]): string =>
  repairs.map(({ cause }) => cause).join(', and ');

/**
 * Returns advice with one command that makes all repairs, because each of them is needed. If there are no repairs, the
 * advice says that the cause is unknown.
 */
export function adviseCibRepairs(repairs: readonly ConfigurationRepair[] | null): Advice {
  const [first, second] = repairs ?? [];
  if (repairs === null || first === undefined) return unknownCause();
  const command = repairs.map((one) => one.command).join(' && ');
  const actionOfOnlyRepair = second === undefined ? first.remedy : undefined;
  return { fix: command, remedies: [actionOfOnlyRepair ?? { do: 'type', command }] };
}

/** Returns the advice that removes an obstacle to a Pacemaker failover, with Pacemaker's own message about it. */
export const adviseObstacleRemoval = ({ repairs, quote }: FailoverObstacle): Advice => ({
  ...adviseCibRepairs(repairs),
  ...(quote === undefined ? {} : { quote }),
});

/** Describes what Pacemaker would do and why, e.g. `Pacemaker would promote no server: node-3 is in standby`. */
export function describeFailoverObstacle({ predictedAction, repairs }: FailoverObstacle): string {
  const causes = repairs === null || repairs.length === 0 ? '' : `: ${formatRepairCauses(repairs)}`;
  return `Pacemaker would ${predictedAction}${causes}`;
}

/**
 * Describes why a backup could not be promoted, e.g. `node-3 cannot take over: it is in standby`. An empty list of
 * repairs means that its server only has to start. Null means that the cause is unknown.
 */
export function describeBlockedTakeover(node: string, obstacle: FailoverObstacle): string {
  const { repairs } = obstacle;
  if (repairs?.length === 0) return `${node} cannot take over yet: it has no promotion score`;
  if (repairs === null) return `${node} cannot take over: ${describeFailoverObstacle(obstacle)}`;
  // If the first cause is about this node, say "it is in standby" instead of repeating the node's name.
  const rewordedRepairs = repairs.map((one, index) =>
    index === 0 && one.subject?.node === node ? { ...one, cause: `it ${one.subject.phrase}` } : one,
  );
  return `${node} cannot take over: ${formatRepairCauses(rewordedRepairs)}`;
}
