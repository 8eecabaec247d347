import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { cutSummary, someNodes } from '../../../shared/text/link-summary.ts';
import { votersLeft } from '../../../shared/verdict/link-needs.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import { quoted } from '../../../shared/verdict/remedy.ts';
import { afterLeaving } from '../../../shared/verdict/resizing.ts';
import type { Found } from '../../engines/found.ts';
import { linksOf } from '../labs/found-links.ts';
import { beyondCut, cutError, quorumBeyondCut } from '../recipes/across-cuts.ts';
import { nodesOf, type Step } from '../steps/step.ts';
import type { Leaving } from '../recipes/lab.ts';

/**
 * Returns `steps` unchanged if they can be carried out despite the lab's cut links: all nodes involved must be on one
 * side of the partition, and that side must have the quorums.
 * @param subject the node that the plan is about, if any
 * @param alternative a sentence for the fix, which offers an alternative to healing the links
 * @throws LabError 'input/invalid' otherwise
 */
export function withinCuts(
  view: LabView | null,
  steps: readonly Step[],
  subject: string | null,
  alternative?: string,
): readonly Step[] {
  const nodes = [...new Set([...(subject === null ? [] : [subject]), ...steps.flatMap(nodesOf)])];
  const [first] = nodes;
  if (view === null || first === undefined) return steps;
  for (const node of nodes) {
    const database = quorumBeyondCut(view, node);
    if (database !== undefined)
      throw cutError(
        view.name,
        `This needs ${node}, but cut links keep it from a quorum of ${database.short}`,
        alternative,
      );
  }
  const unreachable = beyondCut(view, first).filter((node) => nodes.includes(node));
  if (unreachable.length === 0) return steps;
  throw cutError(
    view.name,
    `This needs ${first} and ${someNodes(unreachable)}, which are on different sides of a cut`,
    alternative,
  );
}

/**
 * Like {@link checkStepsAgainstCuts}, for the removal of a node. With `force`, the other nodes remove it without
 * contacting it.
 * @throws LabError 'input/invalid' in the same cases, and if the remaining voters could not reach each other
 */
export function removalWithinCuts(
  view: LabView | null,
  steps: readonly Step[],
  { node, force }: Leaving,
): readonly Step[] {
  if (view === null) return steps;
  for (const database of view.databases.filter(hasVotes)) {
    if (database.replicas.every(({ cutFrom }) => cutFrom === undefined)) continue;
    const tally = tallyOf(database);
    if (tally.members.includes(node) && votersLeft(database, tally, [node]).length < afterLeaving(tally, node).needed)
      throw cutError(view.name, `Without ${node}, too few voters of ${database.short} would reach each other`);
  }
  const isContacted = !force && view.nodes.some(({ name, state }) => name === node && state === 'running');
  const forceAdvice = `Or remove it without its help: ${quoted(view.name, { do: 'remove-member', node, force: true })}`;
  const canForce = isContacted && quorumBeyondCut(view, node) !== undefined;
  return withinCuts(view, steps, isContacted ? node : null, canForce ? forceAdvice : undefined);
}

/**
 * Refuses a change that needs all members while any link is cut. A new node would also reach both sides of the
 * partition, and so alter the fault.
 * @param what the start of the message, e.g. `A node cannot be added`
 * @throws LabError 'input/invalid' if a link is cut
 */
export function refuseAnyCut(lab: string, found: Found, what: string): void {
  const cuts = linksOf(found).all.filter(({ loss }) => loss === 100);
  if (cuts.length > 0) throw cutError(lab, `${what} while links are cut. ${cutSummary(cuts)}`);
}
