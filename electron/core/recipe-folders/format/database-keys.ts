import { raftRoleNames, type FaultReactions, type ProductRoleNames } from '../../../../shared/model/replication.ts';
import { nameShape, nodePathShape, portShape, userKey } from './common-keys.ts';
import type { FileDatabase } from './recipe-file.ts';
import { optional, required, section } from '../../../lib/files/shape/section.ts';
import { listShape, mapShape, transformShape, scalarOrCollectionShape } from '../../../lib/files/shape/shape.ts';
import { strictLineShape, enumShape, scriptShape, booleanShape, wordShape } from '../../../lib/files/shape/values.ts';

// A `section` is a YAML map with fixed keys, each declared as `required(shape, help)` or
// `optional(shape, default, help)`. Its `placeholder` is its value if no key is set, and has the type of a parsed
// value.

const roleNameShape = strictLineShape(24);
const roleNamesShape = section('`words`', {
  leader: optional(
    roleNameShape,
    null,
    'The name of the role that accepts writes. Default: `leader`, or `primary` for the kind `primary`.',
  ),
  leaders: optional(roleNameShape, null, 'The plural of `leader`, if it is irregular.'),
  follower: optional(
    roleNameShape,
    null,
    'The name of the role of all other replicas. Default: `follower`, or `replica` for the kind `primary`.',
  ),
  term: optional(
    roleNameShape,
    null,
    'The name of the counter that increases with each new leader, e.g. `epoch`. Default: `term`.',
  ),
  id: optional(roleNameShape, null, 'The heading for the id of a server. Default: `Server ID`.'),
});

/** Completes the role names that a recipe gives with the defaults for its kind of database. */
function completeRoleNames(
  kind: FileDatabase['kind'],
  givenNames: typeof roleNamesShape.placeholder,
): ProductRoleNames {
  const leader = givenNames.leader ?? (kind === 'primary' ? 'primary' : raftRoleNames.leader);
  const term = givenNames.term ?? raftRoleNames.term;
  return {
    leader,
    // The regular plural, e.g. `leaders` or `primaries`.
    leaders: givenNames.leaders ?? `${leader.replace(/(?<=[^aeiou])y$/, 'ie')}s`,
    follower: givenNames.follower ?? (kind === 'primary' ? 'replica' : raftRoleNames.follower),
    term,
    inTerm: `${term === 'timeline' ? 'on' : 'in'} ${term}`,
    id: givenNames.id ?? raftRoleNames.id,
  };
}

const portsMapShape = section('the `ports` of a database', {
  peers: required(portShape, 'The TCP port for elections and replication.'),
  clients: optional(portShape, null, 'The TCP port for clients.'),
});

const failoverManagerShape = section('`promotedBy`', {
  title: required(strictLineShape(40), 'The name of the failover manager, the program that promotes a follower.'),
  needs: optional(
    nameShape,
    null,
    'The id of a `majority` database that must have a quorum for the manager to promote anything.',
  ),
  followFile: optional(
    nodePathShape,
    null,
    'For a server that restarts as a primary until the manager demotes it, which erases the writes of that time. Before a trial ends by starting such a node, Quorate writes the address and client port of the new primary to this file, e.g. `10.0.0.2 6379`. The service must then start as its follower, and remove the file.',
  ),
  choosesNewest: optional(
    booleanShape,
    false,
    'Whether the manager compares the replicas and always promotes the newest available one. If it does not, a single follower that has stopped replicating puts writes at risk.',
  ),
});

const storedShape = section('`stored`', {
  files: required(
    listShape(nodePathShape, 'a list of paths', { min: 1, max: 8 }),
    'The files that decide in which cluster the server starts.',
  ),
  status: required(
    scriptShape,
    'Prints a status line with the role `stopped`, and with the `members` and, if it is stored, the `cluster` in which the server would start. A `leaderless` monitor prints the `leader` that it takes for the primary, and the `term` of that choice, instead. The files that exist are at their full paths below the folder `$file`, since those of a stopped node are copies.',
  ),
});

const forecastShape = section('`forecast`', {
  timeoutName: optional(
    strictLineShape(40),
    null,
    "The product's name for the setting that the status line reports as `failureTimeoutMs`, e.g. `ttl`.",
  ),
  handsOverOnStop: optional(
    booleanShape,
    null,
    'Whether the leader gives up its role when its node is shut down cleanly. `false` means that the others wait for their timeout, as after a crash.',
  ),
  restartsInPlace: optional(
    booleanShape,
    null,
    'For `primary`: whether a primary whose process is killed is started again on its node, normally before any failover.',
  ),
  afterWipe: optional(
    enumShape('resync', 'replace'),
    null,
    '`resync` if a follower that has lost its data copies it again by itself, or `replace` if its node must be replaced.',
  ),
});

/** Converts `forecast`, in which null stands for a reaction that the recipe does not declare. */
const toFaultReactions = (forecast: typeof forecastShape.placeholder): FaultReactions =>
  Object.fromEntries(Object.entries(forecast).filter(([, value]) => value !== null));

/**
 * The shape of one entry under `databases` in `recipe.yaml`. The help texts of its keys become the reference manual.
 */
export const databaseShape = section(
  'a database',
  {
    kind: required(
      enumShape('majority', 'primary'),
      '`majority` if its members vote, or `primary` if one replica accepts writes and a failover manager or a person promotes another.',
    ),
    status: required(
      scriptShape,
      'Prints the status line of this node. It runs every second or two while the lab is being observed.',
    ),
    title: optional(strictLineShape(40), null, 'The name of the database on the screen. Default: its id.'),
    short: optional(
      strictLineShape(16),
      null,
      'The short name of the database on the cards of nodes. Default: the title.',
    ),
    label: optional(strictLineShape(24), null, 'The replication method, e.g. `Raft`. Default: its kind.'),
    service: optional(
      nameShape,
      null,
      'The service that runs the database server. Drills kill it, and tests stop it. Default: the service with the same name as the database.',
    ),
    kill: optional(
      scriptShape,
      null,
      'Kills the database server with SIGKILL. Needed if the server is not the main process of `service`.',
    ),
    data: optional(
      nodePathShape,
      null,
      'The data folder, which `quorate disk --wipe` erases. If it is set, the recipe test also wipes it and fills its disk.',
    ),
    writtenBy: optional(
      wordShape('program', /^[\w/][\w./-]{0,199}$/, 'a name or an absolute path'),
      null,
      "The server's program, if it changes `data` with `write` and syncs with `fsync`, and not through `mmap` or asynchronous I/O. Adds the setting `diskFaults`.",
    ),
    user: userKey('the scripts of this database, and the owner of `data`'),
    words: optional(roleNamesShape, roleNamesShape.placeholder, 'What the product calls its roles.'),
    ports: optional(
      // Accepts a single number as the short form of the map.
      scalarOrCollectionShape(
        transformShape(portShape, (port) => ({ peers: port, clients: port })),
        { ...portsMapShape, description: 'a map' },
      ),
      null,
      'The ports of the database, for faults on a single port, packet captures and `forward`. Give one number if peers and clients use the same port.',
    ),
    leaderless: optional(
      booleanShape,
      false,
      'For `majority`: whether the members elect no leader. A member of a working group then prints the role `follower`, and one outside it prints `candidate` or `joining`.',
    ),
    forwardsWrites: optional(
      booleanShape,
      false,
      'For `majority`: whether every server accepts writes and forwards them to the leader.',
    ),
    withoutQuorum: optional(
      enumShape('freezes'),
      null,
      'For `majority`: `freezes` means that clients can still write when this database has no quorum, but no failover takes place.',
    ),
    stored: optional(
      storedShape,
      null,
      'For `majority`: how to read which cluster a stopped server is in. A start that could form a second cluster needs `--force`. Without this key, Quorate assumes the worst of the stopped members that the leader does not list.',
    ),
    promotedBy: optional(
      failoverManagerShape,
      null,
      'For `primary`: the failover manager that promotes a follower. Without this key, failover is manual.',
    ),
    promote: optional(
      nameShape,
      null,
      'For `primary` without `promotedBy`: the id of the action that promotes the node it runs on.',
    ),
    holdWrites: optional(
      scriptShape,
      null,
      'With `promote`: stops the primary on this node from acknowledging writes, while reads still work. It runs before an old primary is compared with the new one and made a follower, and must be safe to run twice. Without it, that change needs `force`.',
    ),
    releaseWrites: optional(
      scriptShape,
      null,
      'Undoes `holdWrites`. It runs once the node has become a follower, or when that change was refused.',
    ),
    unreplicated: optional(
      scriptShape,
      null,
      'For `primary`: prints a line for each part of the data on this node that is not replicated, e.g. `the unlogged table app.cache`. If it prints anything, erasing this node or moving the primary away from it needs `force`.',
    ),
    onDisk: optional(
      mapShape(nodePathShape, strictLineShape(80), 'a map of paths', { min: 1, max: 8 }),
      null,
      'For `primary`, if the server can start without its data: the files that show that persistence is on. Each path maps to the first words of a line that the file must have, e.g. `/etc/server.conf: persist yes`. The last line with that first word counts. If persistence is off, these need `force`: a start that would empty the other replicas, stopping the last replica, and a snapshot.',
    ),
    givenUp: optional(
      scriptShape,
      null,
      'Runs on the primary. If the failover manager intends to replace this primary, it prints the reason. Bringing another node back then needs `force`, since that node could be promoted with old data.',
    ),
    empty: optional(
      scriptShape,
      null,
      'For `primary`: succeeds if the server on this node holds no data. Stopping it then needs no `force`, even if persistence is off.',
    ),
    forecast: optional(
      forecastShape,
      null,
      'How the product reacts to faults, for the forecasts in **Break**. They say nothing about a reaction that you leave out.',
    ),
    indexCounts: optional(
      enumShape('bytes'),
      null,
      'The unit of `index` in the status line. Quorate uses it to report how far a replica is behind.',
    ),
  },
  { suggestedKeys: { type: 'kind', name: 'title', port: 'ports', healthcheck: 'status', probe: 'status' } },
);

/** Converts an entry of `databases` to a `FileDatabase`, filling in the defaults that depend on its id and kind. */
export function toFileDatabase([id, entry]: readonly [string, typeof databaseShape.placeholder]): FileDatabase {
  const { kind } = entry;
  const title = entry.title ?? id;
  return {
    ...entry,
    id,
    title,
    short: entry.short ?? title,
    label: entry.label ?? kind,
    data: entry.data === null ? null : { path: entry.data, user: entry.user },
    words: completeRoleNames(kind, entry.words),
    forecast: entry.forecast === null ? null : toFaultReactions(entry.forecast),
  };
}
