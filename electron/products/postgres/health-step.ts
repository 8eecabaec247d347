import type { DatabaseView } from '../../../shared/model/database.ts';
import type { StepOf } from '../../core/steps/step.ts';
import {
  describeMissingActiveOrFollowers,
  describeWhyNotFollowing,
  findReplica,
} from '../../core/recipes/manual-promotion.ts';
import { psqlCommand } from './commands.ts';
import { postgresManualRoleNames } from './server-state.ts';

/**
 * Returns why the lab is not healthy yet, or null once one of these nodes is the primary and all others replicate from
 * it.
 */
export function describeUnhealthyReplication(
  databases: readonly DatabaseView[],
  nodes: readonly string[],
): string | null {
  const database = databases.find(({ protocol }) => protocol === 'postgres-stream');
  if (database === undefined) return 'PostgreSQL is not observed yet';
  const roleProblem = describeMissingActiveOrFollowers(database, nodes, postgresManualRoleNames, (node) =>
    describeStandbyProblem(database, node),
  );
  // An outage that affects only the clients or only some writes does not keep a standby from joining.
  const isUnrelatedOutage = database.clientCheck?.works === false || database.outage?.partly === true;
  const outageReason = isUnrelatedOutage ? null : (database.outage?.why ?? null);
  return roleProblem ?? outageReason;
}

/** Returns why a standby does not replicate yet, or null if it does. */
export function describeStandbyProblem(database: DatabaseView, node: string): string | null {
  // The lag comes from the primary's list of its standbys, and is null until the standby appears there.
  const isListedByPrimary = findReplica(database, node)?.sync?.lag !== null;
  return describeWhyNotFollowing(database, node) ?? (isListedByPrimary ? null : 'the primary does not list it yet');
}

/** Returns the step that waits until one server is the primary and the others replicate from it. */
export function postgresHealthStep(nodes: readonly string[]): StepOf<'wait'> {
  return {
    kind: 'wait',
    id: 'health',
    title: nodes.length === 1 ? 'Wait until the server responds' : 'Wait until the standbys replicate',
    timeout: 60_000,
    unmet: (view) => describeUnhealthyReplication(view.databases, nodes),
    exportedCommands: nodes.slice(0, 1).map(replicationStatusCommand),
  };
}

/** Builds the command that shows what the primary reports about its standbys. */
export const replicationStatusCommand = (node: string) =>
  psqlCommand(
    node,
    'SELECT application_name, client_addr, state, sync_state, pg_wal_lsn_diff(sent_lsn, replay_lsn) AS lag FROM pg_stat_replication',
  );
