import { hasTrait, type Warning } from '../model/warning.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { isLinkSymptom } from './link-warnings.ts';

const hasCode =
  (...codes: readonly WarningCode[]) =>
  ({ code }: Pick<Warning, 'code'>): boolean =>
    codes.includes(code);

const isInArea =
  (...areas: readonly string[]) =>
  ({ code }: Pick<Warning, 'code'>): boolean =>
    areas.some((area) => code.startsWith(`${area}/`));

/** Whether a warning says that a whole database accepts no writes. Its remedies work around whatever the cause is. */
export const isOutageWarning = hasCode('database/commits-wait', 'database/no-active', 'database/no-quorum');

/** Whether a warning reports what a client got from one server. */
export const isClientWarning = hasCode('client/refused', 'client/unreachable');

/** Whether a warning only says how few nodes the lab can lose, given how it was built. */
export const isLayoutWarning = hasCode('database/even-voters', 'database/one-domain', 'lab/at-risk');

/** Whether a warning says why its node is down, or that the cluster waits for it to be. */
export const explainsAbsence = hasCode(
  'balancer/away',
  'fencing/failed',
  'fencing/pending',
  'node/fenced',
  'node/out-of-memory',
);

/** Whether a warning says that the data of a replica is unusable, so that only a new replica helps. */
export const isUnusableReplica = hasCode(
  'replica/damaged',
  'replica/foreign',
  'replica/lost',
  'replica/stale-membership',
);

/** Whether a warning says that its node was removed from the cluster, or from a part of it. */
export const isAboutRemovedNode = hasCode('node/removed', 'replica/kicked', 'replica/leftover');

/** Whether a warning reports unfinished work on a server, e.g. a recovery that waits at its target. */
export const isWorkInProgress = hasCode('replica/restoring');

/** Whether a warning is about the disk of its node, or about a server that cannot store anything on it. */
export const isDiskWarning = hasCode('disk/fault', 'replica/cannot-write', 'replica/low-on-disk');

/** Whether a warning only says that a server does not run or respond. */
export const isServerDownWarning = hasCode('replica/crashing', 'replica/stopped', 'status/failed', 'status/stopped');

/**
 * Whether a warning is about the database servers of its node, or about what they run on. The other programs of a
 * product have areas of their own.
 */
export const isAboutServers = isInArea('daemon', 'database', 'disk', 'fencing', 'member', 'node', 'replica', 'status');

/** Whether a warning says that a failover manager has given one role or address to several nodes. */
export const isAboutDuplicateResource = hasCode('address/twice', 'resource/two-promoted');

/** Whether a warning is about the resources or the decisions of a failover manager. */
export const isAboutManager = isInArea('cluster', 'failover', 'resource');

/** Whether a warning can follow from a mere lack of responses, and so proves no fault of what is unobserved. */
export const canFollowFromSilence = (warning: Warning): boolean =>
  hasTrait(warning, 'silence', 'effect') || isLinkSymptom(warning);
