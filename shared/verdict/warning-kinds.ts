import type { Warning } from '../model/warning.ts';

/** Whether the first part of a warning's code, which names what it is about, is one of these. */
export const isInArea = ({ code }: Warning, ...areas: readonly string[]): boolean =>
  areas.some((area) => code.startsWith(`${area}/`));

/**
 * Whether a warning is about the database servers of its node, or about what they run on. The other programs of a
 * product have areas of their own.
 */
export const isAboutServers = (warning: Warning): boolean =>
  isInArea(warning, 'daemon', 'database', 'disk', 'fencing', 'member', 'node', 'replica', 'status');

/** Whether a warning is about the resources or the decisions of a failover manager. */
export const isAboutManager = (warning: Warning): boolean => isInArea(warning, 'cluster', 'failover', 'resource');

/** Whether a warning reports unfinished work on a server, e.g. a recovery that waits at its target. */
export const isWorkInProgress = ({ code }: Warning): boolean => code === 'replica/restoring';
