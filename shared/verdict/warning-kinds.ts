import { hasTrait, type Warning } from '../model/warning.ts';
import { isLinkSymptom } from './link-warnings.ts';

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

/** Whether a warning can follow from a mere lack of responses, and so proves no fault of what is unobserved. */
export const canFollowFromSilence = (warning: Warning): boolean =>
  hasTrait(warning, 'silence', 'effect') || isLinkSymptom(warning);

/** Whether a warning has the trait `outage`. */
export const isOutageWarning = (warning: Warning): boolean => hasTrait(warning, 'outage');

/** Whether a warning has the trait `layout`. */
export const isLayoutWarning = (warning: Warning): boolean => hasTrait(warning, 'layout');
