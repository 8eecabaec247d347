import type { NodeCommand, Word } from '../../core/steps/step.ts';
import { on } from '../../core/recipes/commands.ts';
import type { Dialect } from './dialect.ts';
import { clusterAddress, type LxdNode } from './nodes.ts';

/** The port of REST API and cluster traffic. */
export const apiPort = 8443;

/** A command for users, e.g. `lxc cluster list`. */
export const client = (dialect: Dialect, node: string, ...words: readonly Word[]): NodeCommand =>
  on(node, dialect.client, ...words);

/** A command for administrators, e.g. `lxd cluster list-database` or `incus admin cluster list-database`. */
export const admin = (dialect: Dialect, node: string, ...words: readonly Word[]): NodeCommand =>
  on(node, ...dialect.admin, ...words);

/** `init --preseed` with this input. */
export const preseed = (dialect: Dialect, node: string, text: readonly Word[]): NodeCommand => ({
  ...admin(dialect, node, 'init', '--preseed'),
  stdin: text,
});

/** Returns when the daemon serves its API. @param seconds time limit */
export const waitReady = (dialect: Dialect, node: string, seconds: number): NodeCommand =>
  admin(dialect, node, 'waitready', `--timeout=${seconds}`);

/** A statement for the `global` database (on any member, needs quorum) or for the `local` one of the node. */
export const sql = (dialect: Dialect, node: string, database: 'global' | 'local', statement: string): NodeCommand =>
  admin(dialect, node, 'sql', database, statement);

/**
 * Resets a node to a fresh server: kills the daemon, ends its processes, unmounts and deletes its files, and starts it
 * again. The daemon has to be killed, because runit sends `CONT` together with `TERM`: a daemon that hangs in the
 * middle of a join would continue with the join.
 * @param beforeErasing runs while the daemon is down and still has its files
 */
export const resetNode = (
  dialect: Dialect,
  node: string,
  beforeErasing: readonly NodeCommand[] = [],
): readonly NodeCommand[] => [
  on(
    node,
    'sh',
    '-c',
    `sv status ${dialect.service} | grep -q ^run: && sv once ${dialect.service} && sv kill ${dialect.service}; ` +
      `sv -w 5 force-stop ${dialect.service}; pkill -x dnsmasq; ` +
      'ip -o link show type bridge | cut -d: -f2 | xargs -r -n1 ip link delete; ' +
      `grep -o '${dialect.folder}/[^ ]*' /proc/mounts | xargs -r umount -l; true`,
  ),
  ...beforeErasing,
  on(node, 'find', dialect.folder, '-mindepth', '1', '-delete'),
  on(node, 'sv', 'up', dialect.service),
  waitReady(dialect, node, 30),
];

/** `config set KEY VALUE`, or `KEY=VALUE` if the value begins with a hyphen and would be read as an option. */
export function setConfig(dialect: Dialect, node: string, key: string, value: string | number): NodeCommand {
  const text = String(value);
  return client(dialect, node, 'config', 'set', ...(text.startsWith('-') ? [`${key}=${text}`] : [key, text]));
}

/** Name of the captured join token for a node. */
export const tokenOf = (node: string) => `token:${node}`;

/** `cluster add`, which captures the token in its last line. It replaces an older token for the same name. */
export const addMember = (dialect: Dialect, peer: string, node: string): NodeCommand => ({
  ...client(dialect, peer, 'cluster', 'add', '-q', node),
  capture: { name: tokenOf(node), secret: true, last: true },
});

/** `cluster remove`. With `force` the node does not have to respond; `--yes` prevents a question. */
export const removeMember = (dialect: Dialect, peer: string, node: string, force: boolean): NodeCommand =>
  client(dialect, peer, 'cluster', 'remove', node, ...(force ? ['--force', '--yes'] : []));

/** Whether a statement failed because of another transaction. It changed nothing and can be repeated. */
export const locked = (output: string): boolean => output.includes('database is locked');

/**
 * Deletes the row of a join that never finished (`nodes.state` 1, pending; lxd/db/cluster/nodes.go). No list of members
 * shows it, and `cluster remove` says `Cluster member not found`. A new join with the same name replaces it.
 */
export const removePendingRow = (dialect: Dialect, peer: string, node: string): NodeCommand =>
  sql(dialect, peer, 'global', `DELETE FROM nodes WHERE name = '${node}' AND state = 1`);

/**
 * Resets a node whose join has failed. It may have a vote, so its files stay until the others have committed a write
 * without it.
 */
export const resetJoining = (dialect: Dialect, peer: string, place: LxdNode): readonly NodeCommand[] => [
  ...resetNode(dialect, place.node, [testWrite(dialect, peer)]),
  ...cleanUpJoin(dialect, peer, place),
];

/** A read would not do: a leader still responds for a few seconds after it has lost its majority. */
function testWrite({ admin: program }: Dialect, node: string): NodeCommand {
  const key = "'user.quorate-quorum-check'";
  const statements = [
    `INSERT OR REPLACE INTO config (key, value) VALUES (${key}, random())`,
    `DELETE FROM config WHERE key = ${key}`,
  ];
  const write = statements.map((statement) => `${program.join(' ')} sql global "${statement}"`).join(' && ');
  return on(node, 'sh', '-c', `until ${write}; do sleep 1; done`);
}

/**
 * Removes everything that a failed join may have left in the cluster, so that the node can join again:
 * - a member, if the join continued after its backend was killed (usually there is none);
 * - a pending row, because one of two new joins hung if there was one;
 * - a server of the database, because a join is refused if there is one with the same address.
 * @param peer the leader, if it is known. Other members refuse the last command, which is ignored
 */
const cleanUpJoin = (dialect: Dialect, peer: string, place: LxdNode): readonly NodeCommand[] => [
  on(peer, 'sh', '-c', `${dialect.client} cluster remove ${place.node} --force --yes || true`),
  removePendingRow(dialect, peer, place.node),
  removeServer(dialect, peer, `${clusterAddress(place)}:${apiPort}`),
];

/**
 * Removes a server of the database that is not a member. Only the leader can do it; a refusal of another member is
 * ignored.
 */
export const removeServer = (dialect: Dialect, node: string, address: string): NodeCommand =>
  on(node, 'sh', '-c', `${removeServerCommand(dialect, address)} || true`);

/** Incus interprets `-q` as `--quiet` and still asks. */
const removeServerCommand = ({ kind, admin: program }: Dialect, address: string): string =>
  kind === 'lxd'
    ? `${program.join(' ')} cluster remove-raft-node -q ${address}`
    : `echo yes | ${program.join(' ')} cluster remove-raft-node ${address}`;
