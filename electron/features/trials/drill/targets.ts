import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { DrillParameters } from '../../../../shared/model/drill.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { resolveNode } from '../../../../shared/verdict/roles.ts';
import type { DrillWorkloads } from '../../../core/recipes/workloads.ts';

/**
 * Resolves the target of a drill, given as a node name or a role, to the node to break.
 * @param validatorsByRole the recipe's preconditions for breaking a node with a given role
 * @throws LabError 'input/unknown' | 'input/invalid'
 */
export function chooseDrillTarget(
  options: DrillParameters,
  view: LabView,
  database: DatabaseView,
  validatorsByRole: DrillWorkloads['targetValidators'] = {},
): string {
  const { target: selector, fault } = options;
  const { node: target, explanation } = resolveNode(view, selector, {
    database: database.id,
    errorField: 'target',
  });
  // Only a role, such as `leader`, comes with an explanation of which node it stands for.
  const isSelectedByRole = explanation !== null;
  if (isSelectedByRole && Object.hasOwn(validatorsByRole, selector)) validatorsByRole[selector]?.(view, fault);
  if (!isRunningAndConnected(view, target))
    throw new LabError('input/invalid', `${target} is already broken: it is not running, or is disconnected.`, {
      field: 'target',
    });
  const killsOnlyServerProcess = fault === 'process';
  const targetHasServer = database.replicas.some((replica) => replica.node === target && hasServer(replica));
  if (killsOnlyServerProcess && !targetHasServer)
    throw new LabError('input/invalid', `${target} has no ${database.title} server to kill.`, { field: 'target' });
  return target;
}

/**
 * Chooses a surviving node from which the drill's test client writes. Prefers a follower, so that the writes go over
 * the network like those of other clients. If only a server process is killed, the target itself is the last resort.
 * @throws LabError 'input/invalid'
 */
export function chooseWriterNode(
  options: DrillParameters,
  view: LabView,
  database: DatabaseView,
  target: string,
): string {
  const compareFollowersFirst = (a: DatabaseView['replicas'][number], b: DatabaseView['replicas'][number]) =>
    Number(a.leads === true) - Number(b.leads === true);
  const usableReplicas = database.replicas
    .filter(hasServer)
    .filter(({ node }) => isRunningAndConnected(view, node))
    .toSorted(compareFollowersFirst);
  const killsOnlyServerProcess = options.fault === 'process';
  const lastResort = killsOnlyServerProcess ? usableReplicas[0] : undefined;
  const writerReplica = usableReplicas.find(({ node }) => node !== target) ?? lastResort;
  if (writerReplica !== undefined) return writerReplica.node;
  throw new LabError(
    'input/invalid',
    `No node other than ${target} is connected and runs with a copy of ${database.title}, so the test client has no node to write from.`,
    { field: 'target' },
  );
}

const isRunningAndConnected = (view: LabView, node: string): boolean =>
  view.nodes.some(({ name, state, cut }) => name === node && state === 'running' && !cut);

/** A database's `replicas` also list the nodes that have no server of it, with the kind `none`. */
const hasServer = ({ kind }: DatabaseView['replicas'][number]): boolean => kind !== 'none';
