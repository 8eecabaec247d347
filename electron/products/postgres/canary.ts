import { followers } from '../../../shared/verdict/activity.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { NodeCommand } from '../../core/steps/step.ts';
import type { ClientSpec, DrillRequest } from '../../core/recipes/recipe.ts';
import { replicaOn } from '../../core/recipes/promote-by-hand.ts';
import { digestOf } from './own-data.ts';
import { sqlClient } from './test-client.ts';
import {
  anyStandby,
  asPostgres,
  awaitServer,
  follow,
  pidFile,
  promoteServer,
  rewindTo,
  sql,
  startServer,
  stopServer,
} from './commands.ts';
import { setSynchronous } from './actions/synchronous.ts';
import { databaseOf, hostOf } from './server-state.ts';

/**
 * A drill promotes a standby with the commands of an operator.
 * @param client name of the clients' role and database
 * @param moved the commands that tell other programs on these nodes where the new primary is
 */
export const canaryOf = (
  client: string,
  moved: (drill: DrillRequest, nodes: readonly string[], primary: string) => readonly NodeCommand[] = () => [],
): ClientSpec => ({
  database: 'postgres',
  client: (from) => sqlClient(from, client),
  killServer: (node) => asPostgres(node, 'pkill', '-KILL', '-F', pidFile),
  startServer,
  heir: heirOf,
  settingsNow: (database) => ({
    synchronous: isSynchronous(database) || database.replicas.some(({ sync }) => sync?.synchronous === true),
  }),
  byHand: {
    promote: 'promote',
    follow: (node) => ({ action: 'rejoin', node }),
    replaceCopies: [],
    digest: digestOf,
    holdWrites,
  },
  promote: (drill) => {
    const successor = heirOf(drill);
    if (successor === null) return [];
    const others = standbysOf(drill).filter((node) => node !== successor);
    const waits = others.length === 0 && drill.view.databases.some(isSynchronous);
    return [
      promoteServer(successor),
      // Nobody is left to confirm its commits.
      ...(waits ? [setSynchronous(successor, '')] : []),
      ...others.map((node) => follow(node, hostOf(drill, successor))),
      ...moved(drill, reachable(drill), successor),
    ];
  },
  rejoin: (drill, typed) => {
    const successor = heirOf(drill);
    if (successor === null || !typed.some((command) => isSame(command, promoteServer(successor)))) return [];
    const { target } = drill;
    const reset = typed.filter((command) => isSame(command, setSynchronous(successor, '')));
    return [
      awaitServer(target),
      stopServer(target),
      rewindTo(target, hostOf(drill, successor)),
      startServer(target),
      ...reset.map(() => setSynchronous(successor, anyStandby)),
      ...moved(drill, [target], successor),
    ];
  },
});

/**
 * New sessions can only read, and libpq passes such a server over. A rewind replaces the setting with that of the new
 * primary.
 */
const holdWrites = (node: string) => ({
  hold: [
    sql(node, 'ALTER SYSTEM SET default_transaction_read_only = on', 'SELECT pg_reload_conf()'),
    // In a new session, which the server only starts after the reload. Open transactions could still commit.
    sql(
      node,
      "SELECT count(pg_terminate_backend(pid, 5000)) FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()",
    ),
  ],
  release: [sql(node, 'ALTER SYSTEM RESET default_transaction_read_only', 'SELECT pg_reload_conf()')],
});

/** Other nodes that run and are connected, so that commands reach them. */
const reachable = ({ view, target }: DrillRequest) =>
  view.nodes.filter(({ name, state, cut }) => name !== target && state === 'running' && !cut).map(({ name }) => name);

const isSame = (a: NodeCommand, b: NodeCommand) => JSON.stringify(a) === JSON.stringify(b);
const isSynchronous = ({ commitsNeed }: { readonly commitsNeed?: readonly string[] }) => commitsNeed !== undefined;

/** Standbys that replicate, other than the lost node. */
const standbysOf = (drill: DrillRequest) => followers(databaseOf(drill)).filter((node) => node !== drill.target);

/**
 * The standby that has most of the primary's changes. Null if the lost node was not the primary, or if no standby
 * replicates.
 */
function heirOf(drill: DrillRequest): string | null {
  const database = databaseOf(drill);
  if (quorumOf(database).leader !== drill.target) return null;
  const lag = (node: string) => replicaOn(database, node)?.sync?.lag?.bytes ?? Number.POSITIVE_INFINITY;
  return standbysOf(drill).toSorted((a, b) => lag(a) - lag(b))[0] ?? null;
}
