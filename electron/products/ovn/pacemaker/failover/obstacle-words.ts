import type { Advice } from '../../../../../shared/verdict/remedy.ts';
import { unknownCause } from '../../../../core/recipes/causes.ts';
import type { Obstacle } from './forecast.ts';
import type { Repair } from './repairs.ts';

/**
 * Joins the causes that these repairs remove, e.g. `node-3 is in standby, and the cluster has maintenance-mode=true`.
 */
export const causesOf = (repairs: readonly Repair[]): string => repairs.map(({ cause }) => cause).join(', and ');

/**
 * Returns advice with one command that makes all repairs, because each of them is needed. Without any, the advice says
 * that the cause is unknown.
 */
export function adviceFor(repairs: readonly Repair[] | null): Advice {
  const [first, second] = repairs ?? [];
  if (repairs === null || first === undefined) return unknownCause();
  const command = repairs.map((one) => one.command).join(' && ');
  return { fix: command, remedies: [(second === undefined ? first.remedy : undefined) ?? { do: 'type', command }] };
}

/** Returns the advice that removes an obstacle to a Pacemaker failover, with Pacemaker's own message about it. */
export const adviceAgainst = ({ repairs, quote }: Obstacle): Advice => ({
  ...adviceFor(repairs),
  ...(quote === undefined ? {} : { quote }),
});

/** Describes what Pacemaker would do and why, e.g. `Pacemaker would promote no server: node-3 is in standby`. */
export function sentenceOf({ would, repairs }: Obstacle): string {
  return `Pacemaker would ${would}${repairs === null || repairs.length === 0 ? '' : `: ${causesOf(repairs)}`}`;
}

/** Describes why a backup could not be promoted, e.g. `node-3 cannot take over: it is in standby`. */
export function cannotTakeOver(node: string, obstacle: Obstacle): string {
  const { repairs } = obstacle;
  if (repairs?.length === 0) return `${node} cannot take over yet: it has no promotion score`;
  if (repairs === null) return `${node} cannot take over: ${sentenceOf(obstacle)}`;
  const worded = repairs.map((one, index) =>
    index === 0 && one.about?.node === node ? { ...one, cause: `it ${one.about.says}` } : one,
  );
  return `${node} cannot take over: ${causesOf(worded)}`;
}
