import type { Millis } from '../../../../shared/model/observed.ts';
import type { KindTally } from './kind-tally.ts';

/** In a healthy lab, an error that has not recurred for this long is no longer counted. */
export const maxErrorAgeMs = 15 * 60_000;

/** For how long an error can follow from a fault or a change that has ended. */
const aftermathMs = {
  /** Servers retry their connections, with growing pauses. */
  probed: 60_000,
  /** The programs of a node start one after the other. */
  start: 15_000,
  other: 2000,
};
/** A deploy ends this soon after its baselines are recorded. */
const endOfDeployMs = 5000;

/** The times of a lab that can explain an error. */
export interface LabTimes {
  readonly now: Millis;
  readonly deployedAt: Millis;
  /** The end of the last fault or change. */
  readonly changedAt: Millis;
  /** The latest start of a node. */
  readonly startedAt: Millis;
}

/** Whether a kind of line is a recent error. Dropped connections are none, since health checks cause them. */
export const isRecentError = ({ isFailure, isHangUp, latestLine }: KindTally, now: Millis): boolean =>
  isFailure && !isHangUp && now - latestLine.at < maxErrorAgeMs;

/** Whether a kind of line is a recent error that neither the deploy, nor a fault, a change or a start explains. */
export function isUnexplainedError(kind: KindTally, { now, deployedAt, changedAt, startedAt }: LabTimes): boolean {
  const { isProbed, latestLine } = kind;
  const explainedUntil = Math.max(
    deployedAt,
    changedAt > deployedAt + endOfDeployMs ? changedAt + aftermathMs[isProbed ? 'probed' : 'other'] : 0,
    startedAt > deployedAt ? startedAt + aftermathMs[isProbed ? 'probed' : 'start'] : 0,
  );
  return isRecentError(kind, now) && latestLine.at > explainedUntil;
}
