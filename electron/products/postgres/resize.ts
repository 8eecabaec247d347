import type { DatabaseView } from '../../../shared/model/database.ts';
import { LabError } from '../../../shared/errors.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { Step } from '../../core/steps/step.ts';
import { buildGuardSteps } from '../../core/recipes/guard/guard.ts';
import { nodesStep } from '../../core/recipes/lab-objects.ts';
import { getRemovalConsent } from '../../core/recipes/losses.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import { findReplica } from '../../core/recipes/manual-promotion.ts';
import { postgresReplicaComparer } from './replicas/replica-comparer.ts';
import { createStandbysStep, postgresNodeKind } from './deploy.ts';
import { postgresHealthStep } from './health-step.ts';
import {
  requirePostgresDatabase,
  getNodeHostAddress,
  getPostgresNodeAddresses,
  requirePrimaryNode,
  locateServer,
} from './server-state.ts';
import type { RemovalRequest } from '../../core/recipes/lab.ts';
import { commandsStep } from '../../core/recipes/commands.ts';
import { psqlCommand, startPostgresCommand } from './commands.ts';
import { adaptCopiedSettingsCommand, getSlotName } from './standby-settings.ts';
import { checkBaseBackupStep, readConfigFilesStep } from './new-standby.ts';

/** Plans adding a node to a PostgreSQL lab as another standby. */
export function planStandbyAddition(lab: LabContext & { readonly node: string }): readonly Step[] {
  const { request, image, node } = lab;
  const primary = requirePrimaryNode(requirePostgresDatabase(lab));
  // In a retry, the node already exists. A running standby is kept as it is, and a stopped one is not copied again.
  // It may still have the primary's settings.
  const isNodeRunning = lab.resources.nodes.some(
    (foundNode) => foundNode.node === node && foundNode.state === 'running',
  );
  const replica = isNodeRunning ? findReplica(requirePostgresDatabase(lab), node) : undefined;
  if (replica?.answers === true && replica.kind === 'standby') return [postgresHealthStep([node])];
  if (replica?.kind === 'stopped' && replica.leads === false)
    return [
      commandsStep('start', `Start the server on ${node}`, [
        [
          adaptCopiedSettingsCommand(locateServer(lab, node), locateServer(lab, primary)),
          startPostgresCommand(locateServer(lab, node)),
        ],
      ]),
      postgresHealthStep([node]),
    ];
  return [
    checkBaseBackupStep(lab, primary, node),
    nodesStep(request, [getPostgresNodeAddresses(lab, node)], postgresNodeKind(image)),
    readConfigFilesStep(primary),
    createStandbysStep(lab, primary, [node], { adoptsSettings: true }),
    postgresHealthStep([node]),
  ];
}

type RemovalContext = LabContext & RemovalRequest;

/**
 * Plans removing a node from a PostgreSQL lab. The other standbys need no change.
 * @throws LabError 'input/invalid' with field `node` for the last node, the only primary, and a standby that commits
 *   wait for
 */
export function planPostgresNodeRemoval(lab: RemovalContext): readonly Step[] {
  const { node, request, resources } = lab;
  const createRefusal = (message: string, fix: string) =>
    new LabError('input/invalid', message, { field: 'node', fix });
  if (resources.nodes.length <= 1) throw createRefusal(`${node} is the only node.`, `Destroy ${request.name} instead.`);
  const database = requirePostgresDatabase(lab);
  const { leaders } = getQuorum(database);
  const isOnlyPrimary = leaders.length === 1 && leaders[0] === node;
  if (isOnlyPrimary) throw createRefusal(`${node} is the primary.`, 'Promote a standby first.');
  // With synchronous replication, commits may depend on this standby. That is accepted if a new node replaces it at
  // once.
  const doCommitsWaitForNode = database.commitsNeed?.includes(node) === true;
  if (doCommitsWaitForNode && lab.isReplaced !== true)
    throw createRefusal(
      `Commits wait for ${node}, so clients could no longer write.`,
      'Add another standby, or turn off synchronous replication first.',
    );
  return [
    ...guardCommits(lab, database),
    { kind: 'remove-nodes', id: `remove:${node}`, title: `Remove ${node}`, timeout: 60_000, nodes: [node] },
    ...(lab.isReplaced === true || findReplica(database, node)?.kind === 'none'
      ? []
      : dropSlotSteps(
          lab,
          leaders.filter((leader) => leader !== node),
        )),
  ];
}

/**
 * Returns the step that drops the slot with a removed standby's name, for which a primary would keep its WAL forever.
 */
function dropSlotSteps(lab: RemovalContext, primaries: readonly string[]): readonly Step[] {
  const { node } = lab;
  // The primary may not have noticed yet that the standby is gone.
  const ownSlot = `FROM pg_replication_slots WHERE slot_name = '${getSlotName(node)}'`;
  const statements = [
    `SELECT pg_terminate_backend(active_pid, 5000) ${ownSlot} AND active_pid IN (SELECT pid FROM pg_stat_replication WHERE client_addr = '${getNodeHostAddress(lab, node)}')`,
    `SELECT pg_drop_replication_slot(slot_name) ${ownSlot} AND NOT active`,
  ];
  const chains = primaries.map((primary) => [psqlCommand(primary, ...statements)]);
  return chains.length === 0
    ? []
    : [commandsStep('slot', `Drop the replication slot of ${node}, if it had one`, chains)];
}

/** Returns the guard steps that check that another node has every commit of the node to be removed. */
function guardCommits(lab: RemovalContext, database: DatabaseView): readonly Step[] {
  const { node, resources } = lab;
  const hasNeverRun = resources.nodes.some((foundNode) => foundNode.node === node && foundNode.state === 'created');
  const hasNoData = hasNeverRun || findReplica(database, node)?.kind === 'none';
  if (hasNoData) return [];
  return buildGuardSteps('compare', {
    changes: [{ kind: 'erase', database, node }],
    comparer: postgresReplicaComparer,
    consent: getRemovalConsent(lab),
  });
}
