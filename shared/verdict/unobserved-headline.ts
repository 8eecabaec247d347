import { omitKeys } from '../omit-keys.ts';
import { formatList, plural } from '../text/sentences.ts';
import { describeFirstFault } from './health.ts';
import { isSilenceNotice } from './interruption.ts';
import { describeUnavailableNodes } from './unavailable-nodes.ts';
import type { Verdict, VerdictInput } from './verdict-types.ts';

/** Returns e.g. `Cannot see node-2 and node-3`. */
const describeSilentNodes = (nodes: readonly string[]): string =>
  `Cannot see ${nodes.length > 3 ? `${nodes.length} nodes` : formatList(nodes)}`;

/** Describes the first fault of a lab that its silent nodes do not explain, or returns null. */
export const describeObservedFault = (lab: VerdictInput): string | null =>
  describeUnavailableNodes(lab.nodes)[0]?.sentence ?? describeFirstFault(lab, (warning) => !isSilenceNotice(warning));

/**
 * Returns what the databases' verdicts for the best and the worst case of the silent nodes have in common. What the lab
 * can lose is that of the worst case.
 */
export function intersectCases(
  lab: VerdictInput,
  silentNodes: readonly string[],
  { best, worst }: Readonly<Record<'best' | 'worst', Verdict>>,
): Verdict {
  const silence = describeSilentNodes(silentNodes);
  // The best case is made up in part, so it only shows a failure if something that was observed explains that.
  const fault = describeObservedFault(lab);
  const cannotWrite = best.mark === 'danger' || best.databaseCells.some(({ quorum }) => quorum.state === 'no-leader');
  const isSameInBoth = best.text === worst.text && best.mark === worst.mark && worst.clause !== undefined;
  if ((fault !== null && cannotWrite) || isSameInBoth) {
    const { text, mark, background } = best;
    return {
      ...worst,
      text,
      mark,
      background,
      detail: [best.detail, silence].filter(Boolean).join(' · '),
      healthy: false,
    };
  }
  const { clause, ...margins } = omitKeys(worst, 'zoneLimit');
  const them = plural(silentNodes.length, 'it', 'them');
  const enough =
    worst.margin > 0 ? `Even without ${them}, the lab ${clause}` : `The others can accept writes without ${them}`;
  const outlook =
    clause === undefined ? `Nothing shows that ${plural(silentNodes.length, 'it has', 'they have')} failed` : enough;
  const hasWarning = fault !== null && (best.background !== 'none' || best.mark === 'todo');
  return {
    ...margins,
    text: silence,
    detail: fault ?? outlook,
    mark: hasWarning ? 'warn' : 'todo',
    background: hasWarning ? 'warn' : 'none',
    healthy: false,
    isUnobserved: true,
  };
}
