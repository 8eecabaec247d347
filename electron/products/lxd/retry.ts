import type { NodeCommand, RetryGuard, StepOf } from '../../core/steps/step.ts';
import { on } from '../../core/recipes/commands.ts';
import { addMember, resetJoining, resetNode, setConfig } from './commands.ts';
import type { Dialect } from './dialect.ts';
import { apiAddress, type LxdNode } from './nodes.ts';
import { uses } from './preseed.ts';
import { whyStillNeeded } from '../../core/recipes/guard/membership.ts';
import { missingOnlineStatus } from './health.ts';
import { serving } from './members.ts';

type Retry = NonNullable<StepOf<'commands'>['again']>;

/**
 * Time limit in milliseconds for a bootstrap or a join. LXD has none. They take 1 to 3 s, or 10 s on a busy machine,
 * but some hang forever in LXD 5.0.2: a connection to the database holds `Gateway.lock` until there is a response,
 * without a deadline (`DialFunc` in lxd/cluster/gateway.go).
 */
export const joinTimeout = 45_000;

/**
 * LXD's error if its connection to the database broke, or if there is no leader, e.g.
 * `call exec-sql (budget 10s): receive: header: EOF` or `failed to create dqlite connection: no available dqlite leader
 * server found`. After the loss of a leader, the first query of each member fails with it. Nothing was changed then.
 */
const interrupted = 'Failed to begin transaction: ';

/**
 * The member that created the token has lost it, although it was created for this join. Then the join gets a new one.
 */
const lostToken = 'No matching cluster join operation found';

/** After a bootstrap that hung, resets the node, which has no data yet. */
export const retryBootstrap =
  (dialect: Dialect, { node }: LxdNode): Retry =>
  (command, _output, timedOut) =>
    timedOut && isPreseed(command) ? resetNode(dialect, node) : null;

/**
 * After a join that hung, or that failed because the database did not respond: resets the node, removes its traces from
 * the cluster, and creates a new token, because each works only once.
 */
export const retryJoin =
  (dialect: Dialect, peer: LxdNode, place: LxdNode, join: string): Retry =>
  (command, output, timedOut) => {
    const canRetry = timedOut || output.includes(interrupted) || output.includes(lostToken);
    if (!isPreseed(command) || !canRetry) return null;
    const api = apiAddress(place);
    return [
      ...(timedOut ? [] : [waitForApi(dialect, peer.node)]),
      ...resetJoining(dialect, peer.node, place),
      ...(uses(join, 'TOKEN') ? [addMember(dialect, peer.node, place.node)] : []),
      ...(api === null ? [] : [setConfig(dialect, place.node, 'core.https_address', `${api}:8443`)]),
    ];
  };

/**
 * The daemon goes on with a join after its client has timed out, so a slow join can have given the node its vote, or be
 * complete.
 */
export const joinGuard = (dialect: Dialect, node: string): RetryGuard => ({
  hasSucceeded: (view) => serving(view).includes(node) && missingOnlineStatus(view, node) === null,
  unmet: (view) => whyStillNeeded(view, node),
  rollback: [on(node, 'sv', 'up', dialect.service)],
});

/**
 * After a token was refused because `There are no online cluster members`: waits for one. After a start, members are
 * Online because of old heartbeats, then Offline when these are too old, and Online again after the first round of new
 * ones.
 */
export const retryToken =
  (dialect: Dialect, peer: string): Retry =>
  (command, output, timedOut) =>
    output.includes('no online cluster members')
      ? [on(peer, 'sh', '-c', `until ${dialect.client} cluster list --format csv | grep ,ONLINE,; do sleep 0.5; done`)]
      : retryOnLeaderLoss(dialect, peer)(command, output, timedOut);

/** For commands that can be repeated: waits until the API of the member responds again. */
export const retryOnLeaderLoss =
  (dialect: Dialect, peer: string): Retry =>
  (_command, output) =>
    output.includes(interrupted) ? [waitForApi(dialect, peer)] : null;

const waitForApi = ({ client }: Dialect, node: string): NodeCommand =>
  on(node, 'sh', '-c', `until ${client} query /1.0/cluster/members >/dev/null 2>&1; do sleep 0.5; done`);

const isPreseed = ({ words }: NodeCommand) => words.includes('--preseed');
