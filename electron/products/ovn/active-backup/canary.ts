import { createHash } from 'node:crypto';
import { followers } from '../../../../shared/verdict/activity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeCommand, Operator } from '../../../core/steps/step.ts';
import type { ClientSpec, DrillRequest } from '../../../core/recipes/recipe.ts';
import { on } from '../../../core/recipes/commands.ts';
import { northboundClient } from '../client/test-client.ts';
import { workloads } from '../client/workloads.ts';
import type { Rows } from '../observe/sync/rows.ts';
import { rowsOn, withoutTestRows } from '../ovsdb-copies.ts';
import {
  control,
  databases,
  northdPid,
  startWithSavedOptions,
  startNorthd,
  stopNorthd,
  type OvnDatabase,
  type Server,
} from './commands.ts';
import { placeFor } from './actions/guards.ts';
import { activeAfter, follow as followSource, saveRoles, promote, repoint, sourcesNow } from './actions/change.ts';
import { activeNodes, reaches } from './server-state.ts';
import { holdWrites } from './actions/keep-rows.ts';

/** The columns in which northd reports the state of the Southbound (ovn-nb(5)). They change without any client. */
const statusColumns: Readonly<Record<string, readonly string[]>> = {
  NB_Global: ['nb_cfg_timestamp', 'sb_cfg', 'sb_cfg_timestamp', 'hv_cfg', 'hv_cfg_timestamp'],
  Logical_Switch_Port: ['up'],
  Logical_Router_Port: ['status'],
};

/**
 * The same for the server of a node. northd derives the Southbound from it.
 * @throws LabError 'command/*' | 'source/unreadable'
 */
const digestOf = async (operator: Operator, node: string): Promise<string> =>
  digestOfRows(await rowsOn(operator, node, { id: 'nb', short: 'OVN NB' }));

/**
 * Clients know all servers, and backups refuse their writes. A drill promotes a backup with the commands of an
 * operator.
 */
export const canary: ClientSpec = {
  database: 'nb',
  client: (from) => northboundClient(from, null),
  workloads,
  killServer: (node) => ({ node, words: ['pkill', '-KILL', '-F', '/var/run/ovn/ovnnb_db.pid'] }),
  startServer: startWithSavedOptions,
  byHand: {
    promote: 'promote',
    follow: (node, keeper, leads) =>
      leads ? { action: 'mend', node: keeper } : { action: 'repoint', node, settings: { source: keeper } },
    replaceCopies: ['mend', 'demote'],
    digest: digestOf,
    holdWrites: (node) => holdWrites({ node, database: databases[0] }),
  },
  heir: (drill) => promotionOf(drill)?.successor ?? null,
  promote: (drill) => {
    const found = promotionOf(drill);
    return found === null ? [] : takeOver(drill, found);
  },
  rejoin: (drill, typed) => {
    const found = promotionOf(drill);
    return found === null ? [] : follow(drill, found, typed);
  },
};

interface Promotion {
  readonly successor: string;
  /** Databases that it takes over. */
  readonly which: readonly OvnDatabase[];
}

/**
 * The backup that takes over the databases for which the lost node was active. Null if it was active for none, or if no
 * backup is in sync. If only the Northbound server was killed, the Southbound stays on its node.
 */
function promotionOf({ view, target, fault }: DrillRequest): Promotion | null {
  const which = databases.filter(
    (database) => activeNodes(view, database).join() === target && (fault !== 'process' || database.id === 'nb'),
  );
  const [candidates = [], ...others] = which.map((database) => following(view, database));
  const successor = candidates.find((node) => others.every((nodes) => nodes.includes(node)));
  return successor === undefined ? null : { successor, which };
}

/**
 * Where northd runs after the promotion, and the options with which each node keeps its role.
 * @param source null if the node is active
 */
function afterwards(drill: DrillRequest, { successor, which }: Promotion) {
  const there = placeFor(drill, successor);
  const active = activeAfter(drill, drill.view, which, there);
  const northd = active?.nb.node === successor ? active : null;
  const roles = (node: string, source: Server | null) => {
    const changed = Object.fromEntries(which.map(({ id }) => [id, source]));
    return saveRoles(node, { ...sourcesNow(drill, drill.view, node), ...changed }, source === null ? northd : null);
  };
  return { there, northd, roles };
}

function takeOver(drill: DrillRequest, { successor, which }: Promotion): readonly NodeCommand[] {
  const { view, nodes, target: lost, fault } = drill;
  const { there, northd, roles } = afterwards(drill, { successor, which });
  // Commands cannot run on a node that is not available.
  const others = nodes.filter((node) => node !== successor && node !== lost && reaches(view, node));
  return [
    ...which.map((database) => promote(successor, database)),
    ...others.flatMap((node) => which.flatMap((database) => repoint(view, node, database, there))),
    ...(northd === null
      ? []
      : [...(fault === 'process' ? [stopNorthd(lost)] : []), startNorthd(successor, northd.nb, northd.sb)]),
    roles(successor, null),
    ...others.map((node) => roles(node, there)),
    // The node itself is still running, so the role in which its server starts next can be set now.
    ...(fault === 'process' ? [roles(lost, there)] : []),
  ];
}

/**
 * Makes the lost node a backup for the databases that were promoted, and repeats the commands that an interrupted
 * promotion left out.
 */
function follow(
  drill: DrillRequest,
  { successor, which }: Promotion,
  typed: readonly NodeCommand[],
): readonly NodeCommand[] {
  const { target: lost, fault } = drill;
  const done = new Set(typed.map((command) => JSON.stringify(command)));
  const isDone = (command: NodeCommand) => done.has(JSON.stringify(command));
  const promoted = which.filter((database) => isDone(promote(successor, database)));
  const { there, northd, roles } = afterwards(drill, { successor, which: promoted });
  // If its options were already changed, its server started as a backup.
  if (promoted.length === 0 || (fault === 'process' && isDone(roles(lost, there)))) return [];
  const onSuccessor = [
    ...(northd === null ? [] : [startNorthd(successor, northd.nb, northd.sb)]),
    roles(successor, null),
  ];
  return [
    // The node is still starting. northd can only be stopped once it runs.
    ...(fault === 'process'
      ? []
      : [on(lost, 'wait-for', ...promoted.map(control), ...(northd === null ? [] : [northdPid]))]),
    ...(northd === null ? [] : [stopNorthd(lost)]),
    ...promoted.flatMap((database) => followSource(drill.view, lost, database, there)),
    roles(lost, there),
    ...onSuccessor.filter((command) => !isDone(command)),
  ];
}

/** Backups with all rows. Promoting one that excludes tables would empty these everywhere. */
function following(view: LabView, { id }: OvnDatabase): readonly string[] {
  const database = view.databases.find((one) => one.id === id);
  const copiesAll = (node: string) => database?.replicas.find((one) => one.node === node)?.sync?.exclude.length === 0;
  return database === undefined ? [] : followers(database).filter(copiesAll);
}

/** A digest of what clients have written to the Northbound, apart from the test client. @param rows of `readBackup` */
export function digestOfRows(rows: Rows): string {
  const lines = [...withoutTestRows(rows)].map(([uuid, { table, digest }]) => {
    const columns = JSON.parse(digest) as readonly (readonly [string, unknown])[];
    const written = columns.filter(([name]) => statusColumns[table]?.includes(name) !== true);
    return `${uuid} ${JSON.stringify(written)}`;
  });
  return createHash('sha256').update(lines.toSorted().join('\n')).digest('hex');
}
