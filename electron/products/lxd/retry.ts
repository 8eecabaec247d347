import type { NodeCommand, RetryGuard, StepOf } from '../../core/steps/step.ts';
import { on } from '../../core/recipes/commands.ts';
import { addMember, resetAfterFailedJoin, resetNode, setConfig } from './commands.ts';
import type { LxdDialect } from './dialect.ts';
import { apiAddress, type LxdNode } from './nodes.ts';
import { usesPlaceholder } from './preseed.ts';
import { explainWhyNodeIsNeeded } from '../../core/recipes/guard/membership.ts';
import { missingOnlineStatus } from './health.ts';
import { listNodesServingApi } from './members.ts';

/** Decides whether a failed command is retried. Returns the commands to run before the retry, or null for no retry. */
type Retry = NonNullable<StepOf<'commands'>['prepareRetry']>;

/**
 * The timeout for a bootstrap or a join; LXD itself has none. They take 1 to 3 s, or 10 s on a busy machine, but some
 * hang forever in LXD 5.0.2: a connection to the database holds `Gateway.lock` until there is a response, without a
 * deadline (`DialFunc` in lxd/cluster/gateway.go).
 */
export const joinTimeoutMs = 45_000;

/**
 * The prefix of LXD's error when its connection to the database broke or there is no leader, e.g.
 * `call exec-sql (budget 10s): receive: header: EOF` or `failed to create dqlite connection: no available dqlite leader
 * server found`. After the loss of a leader, the first query of each member fails with it. Such a command has changed
 * nothing.
 */
const transactionError = 'Failed to begin transaction: ';

/** LXD's error when the member that issued a join token has lost it. The join is then retried with a new token. */
const lostTokenError = 'No matching cluster join operation found';

/** Retries a bootstrap that hung, after resetting the node, which has no data yet. */
export const retryBootstrap =
  (dialect: LxdDialect, { node }: LxdNode): Retry =>
  (command, _output, timedOut) =>
    timedOut && isPreseedCommand(command) ? resetNode(dialect, node) : null;

/**
 * Retries a join that hung, lost its token, or failed because the database did not respond. Before the retry, the node
 * is reset, its traces are removed from the cluster, and a new token is created, because each token works only once.
 * @param peer the member that the node contacts
 * @param join the template of the join preseed, i.e. of the input of `lxd init --preseed`
 */
export const retryJoin =
  (dialect: LxdDialect, peer: LxdNode, addresses: LxdNode, join: string): Retry =>
  (command, output, timedOut) => {
    const canRetry = timedOut || output.includes(transactionError) || output.includes(lostTokenError);
    if (!isPreseedCommand(command) || !canRetry) return null;
    const separateApiAddress = apiAddress(addresses);
    return [
      // After an error, the database may have no leader yet.
      ...(timedOut ? [] : [waitForApi(dialect, peer.node)]),
      ...resetAfterFailedJoin(dialect, peer.node, addresses),
      ...(usesPlaceholder(join, 'TOKEN') ? [addMember(dialect, peer.node, addresses.node)] : []),
      ...(separateApiAddress === null
        ? []
        : [setConfig(dialect, addresses.node, 'core.https_address', `${separateApiAddress}:8443`)]),
    ];
  };

/**
 * Returns the guard that is checked before a join is retried. The daemon continues a join after its client has timed
 * out, so a slow join may be complete, or may have made the node a voter that the cluster needs.
 */
export const joinRetryGuard = (dialect: LxdDialect, node: string): RetryGuard => ({
  hasSucceeded: (view) => listNodesServingApi(view).includes(node) && missingOnlineStatus(view, node) === null,
  unmet: (view) => explainWhyNodeIsNeeded(view, node),
  rollback: [on(node, 'sv', 'up', dialect.service)],
});

/**
 * Retries `cluster add` after `There are no online cluster members`, once a member is Online. After a start, members
 * are Online because of old heartbeats, then Offline when these are too old, and Online again after the first round of
 * new ones.
 */
export const retryToken =
  (dialect: LxdDialect, peer: string): Retry =>
  (command, output, timedOut) =>
    output.includes('no online cluster members')
      ? [on(peer, 'sh', '-c', `until ${dialect.client} cluster list --format csv | grep ,ONLINE,; do sleep 0.5; done`)]
      : retryOnLeaderLoss(dialect, peer)(command, output, timedOut);

/**
 * Retries a command that failed because the database had no leader, once the API of `peer` responds again. Only for
 * commands that are safe to repeat.
 */
export const retryOnLeaderLoss =
  (dialect: LxdDialect, peer: string): Retry =>
  (_command, output) =>
    output.includes(transactionError) ? [waitForApi(dialect, peer)] : null;

const waitForApi = ({ client }: LxdDialect, node: string): NodeCommand =>
  on(node, 'sh', '-c', `until ${client} query /1.0/cluster/members >/dev/null 2>&1; do sleep 0.5; done`);

const isPreseedCommand = ({ words }: NodeCommand) => words.includes('--preseed');
