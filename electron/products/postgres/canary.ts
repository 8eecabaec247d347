import { listFailoverReadyNodes } from '../../../shared/verdict/activity.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { NodeCommand } from '../../core/steps/step.ts';
import type { CanarySpec, DrillRequest } from '../../core/recipes/recipe.ts';
import { nodeCommand } from '../../core/recipes/commands.ts';
import { findReplica } from '../../core/recipes/manual-promotion.ts';
import { computeDataDigest } from './user-data.ts';
import { createPostgresTestClient } from './test-client.ts';
import {
  asPostgres,
  awaitPostgresCommand,
  pidFile,
  promotePostgresCommand,
  psqlCommand,
  stopPostgresCommand,
  startPostgresUnitCommand,
} from './commands.ts';
import { rewindOrCopyCommand } from './actions/replace-data.ts';
import { hasOnlyTestWrites } from './replicas/test-writes.ts';
import { resumeSynchronousCommand, suspendSynchronousCommands } from './actions/synchronous.ts';
import {
  followPrimaryCommand,
  holdingStandbyName,
  ifDivergedCommand,
  listStandbysToRepoint,
  restartAsStandbyCommands,
} from './standby-settings.ts';
import { requirePostgresDatabase, locateServer } from './server-state.ts';

/**
 * Describes how drills and Keep writing work in a PostgreSQL lab: the test client, how to kill the server, and the
 * failover. There is no failover manager, so a drill promotes a standby with the commands that an administrator would
 * use.
 * @param clientRole the PostgreSQL role with which clients log in, which is also the name of their database
 * @param repointClients returns the commands that tell other programs on these nodes where the new primary is
 */
export const createPostgresClientSpec = (
  clientRole: string,
  repointClients: (drill: DrillRequest, nodes: readonly string[], primary: string) => readonly NodeCommand[] = () => [],
): CanarySpec => ({
  database: 'postgres',
  createClient: (clientNode) => createPostgresTestClient(clientNode, clientRole),
  buildKillServerCommand: (node) => asPostgres(node, 'pkill', '-KILL', '-F', pidFile),
  buildStartServerCommand: startPostgresUnitCommand,
  chooseCandidate: choosePromotionCandidate,
  getObservedSettings: (database) => ({
    synchronous: isSynchronous(database) || database.replicas.some(({ sync }) => sync?.synchronous === true),
  }),
  // What an experiment needs for a failover or a switchover, since neither is automatic.
  manualFailover: {
    promoteActionId: 'promote',
    chooseFollowAction: (node) => ({ action: 'rejoin', node, settings: { how: 'auto' } }),
    replicaOverwritingActionIds: [],
    digester: computeDataDigest,
    hasOnlyTestWrites,
    buildWriteBlockCommands,
  },
  // The failover of a drill: promotes the best standby, and points the other standbys and the clients at it.
  buildPromoteCommands: (drill) => {
    const candidate = choosePromotionCandidate(drill);
    if (candidate === null) return [];
    const otherStandbys = listStandbys(drill).filter((node) => node !== candidate);
    const wouldBlockCommits = otherStandbys.length === 0 && drill.view.databases.some(isSynchronous);
    return [
      promotePostgresCommand(candidate),
      // Turn off synchronous replication, because no standby is left to confirm the new primary's commits.
      ...(wouldBlockCommits ? suspendSynchronousCommands(candidate) : []),
      ...listStandbysToRepoint(requirePostgresDatabase(drill), otherStandbys).map((node) =>
        followPrimaryCommand(node, locateServer(drill, candidate)),
      ),
      ...repointClients(drill, listReachableNodes(drill), candidate),
    ];
  },
  // Makes the old primary, which was the drill's target, a standby of the promoted server.
  buildRejoinCommands: (drill, executedCommands) => {
    const candidate = choosePromotionCandidate(drill);
    if (candidate === null) return [];
    const wasPromoted = executedCommands.some((command) => isSameCommand(command, promotePostgresCommand(candidate)));
    if (!wasPromoted) return [];
    const { target } = drill;
    const [, turnOffSynchronous] = suspendSynchronousCommands(candidate);
    const wasSynchronous = executedCommands.some((command) => isSameCommand(command, turnOffSynchronous));
    const primary = locateServer(drill, candidate);
    const buildRewind = (node: string) => {
      const server = locateServer(drill, node);
      return [
        stopPostgresCommand(node),
        ...restartAsStandbyCommands(server, primary, rewindOrCopyCommand(server, primary)),
      ];
    };
    const otherStandbys = listStandbys(drill).filter((node) => node !== candidate);
    return [
      awaitPostgresCommand(target),
      ...buildRewind(target),
      // The candidate was chosen before the fault, so another standby may have received more. The old primary had those
      // commits too, and the guard has compared it.
      ...otherStandbys.map((node) => ifDivergedCommand(node, buildRewind(node))),
      ...(wasSynchronous ? [resumeSynchronousCommand(candidate, target)] : []),
      ...repointClients(drill, [target], candidate),
    ];
  },
});

/**
 * Returns the commands that block and unblock writes on a primary, for a switchover. The block makes new sessions
 * read-only, and libpq skips such a server. A client can override that, as drivers do that send `BEGIN READ WRITE`. So
 * commits also wait for a standby that does not exist, and are not acknowledged. After a switchover no unblocking is
 * needed, since the server's restart as a standby removes the block.
 */
const buildWriteBlockCommands = (node: string) => ({
  block: [
    // The last line for a setting counts, so the server's own value is back once this line is deleted.
    editAutoConfCommand(node, `echo "synchronous_standby_names = '${holdingStandbyName}'" >>"$file"`),
    psqlCommand(node, 'ALTER SYSTEM SET default_transaction_read_only = on', 'SELECT pg_reload_conf()'),
    // Terminate the existing sessions, whose open transactions could still commit. This runs in a new session, which
    // the server only starts after the reload.
    psqlCommand(
      node,
      "SELECT count(pg_terminate_backend(pid, 5000)) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()",
    ),
  ],
  unblock: [
    editAutoConfCommand(node, `sed -i /${holdingStandbyName}/d "$file"`),
    psqlCommand(node, 'ALTER SYSTEM RESET default_transaction_read_only', 'SELECT pg_reload_conf()'),
  ],
});

/** Builds a command that runs a shell line in which `$file` is the `postgresql.auto.conf` of the running server. */
const editAutoConfCommand = (node: string, line: string): NodeCommand =>
  nodeCommand(node, 'sh', '-ec', `file=$(psql -XAtc 'SHOW data_directory')/postgresql.auto.conf; ${line}`);

/** Returns the nodes other than the drill's target that are running and connected, so that commands reach them. */
const listReachableNodes = ({ view, target }: DrillRequest) =>
  view.nodes.filter(({ name, state, cut }) => name !== target && state === 'running' && !cut).map(({ name }) => name);

const isSameCommand = (a: NodeCommand, b: NodeCommand) => JSON.stringify(a) === JSON.stringify(b);
/** Whether replication is synchronous. `commitsNeed` lists the standbys that commits wait for, and is only set then. */
const isSynchronous = ({ commitsNeed }: { readonly commitsNeed?: readonly string[] }) => commitsNeed !== undefined;

/** Returns the standbys that replicate, other than the drill's target. */
const listStandbys = (drill: DrillRequest) =>
  listFailoverReadyNodes(requirePostgresDatabase(drill)).filter((node) => node !== drill.target);

/**
 * Chooses the standby to promote: the one with the least lag. Returns null if the drill's target was not the primary,
 * or if no standby replicates.
 */
function choosePromotionCandidate(drill: DrillRequest): string | null {
  const database = requirePostgresDatabase(drill);
  if (getQuorum(database).leader !== drill.target) return null;
  const getLagBytes = (node: string) => findReplica(database, node)?.sync?.lag?.bytes ?? Number.POSITIVE_INFINITY;
  return listStandbys(drill).toSorted((a, b) => getLagBytes(a) - getLagBytes(b))[0] ?? null;
}
