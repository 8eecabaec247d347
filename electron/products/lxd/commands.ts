import type { NodeCommand, CommandArgument } from '../../core/steps/step.ts';
import { nodeCommand, withOwnTimeout } from '../../core/recipes/commands.ts';
import { daemonCommand, type LxdLabDialect } from './daemon-commands.ts';
import type { LxdDialect } from './dialect.ts';
import { getClusterAddress, type LxdNode } from './nodes.ts';
import { buildApplyConfigCommand } from './server-config.ts';

/** The port of both the REST API and the cluster traffic. */
export const apiPort = 8443;

/** Builds a command of the client (`lxc` or `incus`) on a node, e.g. `lxc cluster list`. */
export const lxdClientCommand = (dialect: LxdDialect, node: string, ...args: readonly CommandArgument[]): NodeCommand =>
  nodeCommand(node, dialect.client, ...args);

/**
 * Builds an administrative command on a node, e.g. `lxd cluster list-database` or `incus admin cluster list-database`.
 */
export const lxdAdminCommand = (dialect: LxdDialect, node: string, ...args: readonly CommandArgument[]): NodeCommand =>
  nodeCommand(node, ...dialect.adminArgv, ...args);

/** Builds `init --preseed` with `text` as its standard input. */
export const preseedCommand = (dialect: LxdDialect, node: string, text: readonly CommandArgument[]): NodeCommand => ({
  ...lxdAdminCommand(dialect, node, 'init', '--preseed'),
  stdin: text,
});

/** Builds the command that blocks until the daemon serves its API. */
export const waitReadyCommand = (dialect: LxdDialect, node: string, timeoutSeconds: number): NodeCommand =>
  withOwnTimeout(lxdAdminCommand(dialect, node, 'waitready', `--timeout=${timeoutSeconds}`));

/**
 * Quotes a text as an SQLite expression. LXD's `sql` command splits its argument at every semicolon, even within
 * quotes, so semicolons are written as `char(59)`.
 */
export const quoteSqlText = (text: string): string =>
  `'${text.replaceAll("'", "''").replaceAll(';', "' || char(59) || '")}'`;

/**
 * Builds the command that runs an SQL statement on the `global` database (on any member; needs quorum) or on the node's
 * `local` database.
 */
export const lxdSqlCommand = (
  dialect: LxdDialect,
  node: string,
  database: 'global' | 'local',
  statement: string,
): NodeCommand => lxdAdminCommand(dialect, node, 'sql', database, statement);

/**
 * Builds the commands that reset a node to a fresh server. The first is a script that kills the daemon, stops dnsmasq,
 * deletes the bridges and unmounts everything below the data directory. The others delete the files and start the
 * daemon again.
 * A normal stop is not enough. It sends `CONT` together with `TERM`, so a daemon that is suspended in the middle of a
 * join would continue with the join. runit's `sv once` keeps the killed daemon from restarting, for which `systemctl`
 * has no verb.
 * @param beforeErasing commands that run while the daemon is down and still has its files
 */
export const buildResetNodeCommands = (
  dialect: LxdLabDialect,
  node: string,
  beforeErasing: readonly NodeCommand[] = [],
): readonly NodeCommand[] => [
  nodeCommand(
    node,
    'sh',
    '-c',
    `sv status ${dialect.service} | grep -q ^run: && sv once ${dialect.service} && sv kill ${dialect.service}; ` +
      `sv -w 5 force-stop ${dialect.service}; pkill -x dnsmasq; ` +
      'ip -o link show type bridge | cut -d: -f2 | xargs -r -n1 ip link delete; ' +
      `grep -o '${dialect.dataFolder}/[^ ]*' /proc/mounts | xargs -r umount -l; true`,
  ),
  ...beforeErasing,
  nodeCommand(node, 'find', dialect.dataFolder, '-mindepth', '1', '-delete'),
  daemonCommand(dialect, node, 'start'),
  waitReadyCommand(dialect, node, 30),
  ...(dialect.hasConfig ? [buildApplyConfigCommand(dialect, node)] : []),
];

/**
 * Builds `config set KEY VALUE`, or `config set KEY=VALUE` if the value begins with a hyphen and would be parsed as an
 * option.
 */
export function buildSetConfigCommand(
  dialect: LxdDialect,
  node: string,
  key: string,
  value: string | number,
): NodeCommand {
  const text = String(value);
  return lxdClientCommand(dialect, node, 'config', 'set', ...(text.startsWith('-') ? [`${key}=${text}`] : [key, text]));
}

/** Returns the name under which a plan captures the join token of a node. */
export const getTokenCaptureName = (node: string) => `token:${node}`;

/**
 * Builds `cluster add`, and captures the join token from the last line of its output. The token replaces any older
 * token for the same node.
 */
export const buildLxdAddMemberCommand = (dialect: LxdDialect, executingNode: string, node: string): NodeCommand => ({
  ...lxdClientCommand(dialect, executingNode, 'cluster', 'add', '-q', node),
  capture: { name: getTokenCaptureName(node), secret: true, lastLineOnly: true },
});

/** Builds `cluster remove`. With `force`, the removed node does not have to respond. */
export const buildRemoveMemberCommand = (
  dialect: LxdDialect,
  executingNode: string,
  node: string,
  force: boolean,
): NodeCommand =>
  lxdClientCommand(dialect, executingNode, 'cluster', 'remove', node, ...(force ? ['--force', '--yes'] : []));

/**
 * Whether a command's output says that another transaction held the database lock. The command then changed nothing and
 * can be retried.
 */
export const isDatabaseLocked = (output: string): boolean => output.includes('database is locked');

/**
 * Builds the command that deletes the row of a join that never finished. Such a row has `state = 1`, which means
 * pending (lxd/db/cluster/nodes.go). No member list shows it, and `cluster remove` reports `Cluster member not found`.
 */
export const buildDeletePendingJoinCommand = (dialect: LxdDialect, executingNode: string, node: string): NodeCommand =>
  lxdSqlCommand(dialect, executingNode, 'global', `DELETE FROM nodes WHERE name = ${quoteSqlText(node)} AND state = 1`);

/**
 * Builds the commands that reset a node whose join has failed. The node may already be a voter, so its files are kept
 * until the other members have committed a write without it.
 */
export const buildResetAfterFailedJoinCommands = (
  dialect: LxdLabDialect,
  executingNode: string,
  labNode: LxdNode,
): readonly NodeCommand[] => [
  ...buildResetNodeCommands(dialect, labNode.node, [buildQuorumWaitCommand(dialect, executingNode)]),
  ...buildJoinCleanupCommands(dialect, executingNode, labNode),
];

/**
 * Builds a command that retries a write until it commits, which proves that the cluster has quorum. A read would not
 * prove it: a leader still responds for a few seconds after it has lost its majority.
 */
function buildQuorumWaitCommand({ adminArgv: program }: LxdDialect, node: string): NodeCommand {
  const key = "'user.quorate-quorum-check'";
  const statements = [
    `INSERT OR REPLACE INTO config (key, value) VALUES (${key}, random())`,
    `DELETE FROM config WHERE key = ${key}`,
  ];
  const write = statements.map((statement) => `${program.join(' ')} sql global "${statement}"`).join(' && ');
  return nodeCommand(node, 'sh', '-c', `until ${write}; do sleep 1; done`);
}

/**
 * Builds the commands that remove everything that a failed join may have left in the cluster, so that the node can join
 * again:
 * - a member, which exists if the join continued after Quorate was killed;
 * - a pending row in the table `nodes`, which can make the next join hang;
 * - a Raft server, because a join is refused if a Raft server has the same address.
 * @param executingNode the leader, if it is known. Other members refuse the last command, and that failure is ignored
 */
const buildJoinCleanupCommands = (
  dialect: LxdDialect,
  executingNode: string,
  labNode: LxdNode,
): readonly NodeCommand[] => [
  nodeCommand(executingNode, 'sh', '-c', `${dialect.client} cluster remove ${labNode.node} --force --yes || true`),
  buildDeletePendingJoinCommand(dialect, executingNode, labNode.node),
  buildRemoveRaftServerCommand(dialect, executingNode, `${getClusterAddress(labNode)}:${apiPort}`),
];

/**
 * Builds the command that removes a Raft server which is not a cluster member. Only the leader can do this; if `node`
 * is another member, its refusal is ignored.
 */
export const buildRemoveRaftServerCommand = (dialect: LxdDialect, node: string, address: string): NodeCommand =>
  nodeCommand(node, 'sh', '-c', `${formatRemoveRaftNodeLine(dialect, address)} || true`);

/**
 * Returns the shell command for `remove-raft-node`, without its confirmation prompt. In LXD, `-q` skips the prompt.
 * Incus prompts even with `-q`, so it gets `yes` on its standard input.
 */
const formatRemoveRaftNodeLine = ({ kind, adminArgv: program }: LxdDialect, address: string): string =>
  kind === 'lxd'
    ? `${program.join(' ')} cluster remove-raft-node -q ${address}`
    : `echo yes | ${program.join(' ')} cluster remove-raft-node ${address}`;
