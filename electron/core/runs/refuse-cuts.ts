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
 * Passes a plan that an operator could carry out with these links: all its nodes are on one side, and that side has the
 * quorums.
 * @param about the node that the plan is for
 * @param otherwise a sentence with another way than healing
 * @throws LabError 'input/invalid'
 */
export function withinCuts(
  view: LabView | null,
  steps: readonly Step[],
  about: string | null,
  otherwise?: string,
): readonly Step[] {
  const nodes = [...new Set([...(about === null ? [] : [about]), ...steps.flatMap(nodesOf)])];
  const [first] = nodes;
  if (view === null || first === undefined) return steps;
  for (const node of nodes) {
    const database = quorumBeyondCut(view, node);
    if (database !== undefined)
      throw cutError(
        view.name,
        `This needs ${node}, but cut links keep it from a quorum of ${database.short}`,
        otherwise,
      );
  }
  const far = beyondCut(view, first).filter((node) => nodes.includes(node));
  if (far.length === 0) return steps;
  throw cutError(
    view.name,
    `This needs ${first} and ${someNodes(far)}, which are on different sides of a cut`,
    otherwise,
  );
}

/**
 * {@link withinCuts} for removing a node. With `force`, the others remove it without asking it.
 * @throws LabError 'input/invalid', also if the voters that are left could not reach each other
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
  const isAsked = !force && view.nodes.some(({ name, state }) => name === node && state === 'running');
  const byForce = `Or remove it without its help: ${quoted(view.name, { do: 'remove-member', node, force: true })}`;
  const canForce = isAsked && quorumBeyondCut(view, node) !== undefined;
  return withinCuts(view, steps, isAsked ? node : null, canForce ? byForce : undefined);
}

/**
 * For changes that need all members. A new node would also reach both sides, and so change the fault.
 * @param what e.g. `A node cannot be added`
 * @throws LabError 'input/invalid' if a link is cut
 */
export function refuseAnyCut(lab: string, found: Found, what: string): void {
  const cuts = linksOf(found).all.filter(({ loss }) => loss === 100);
  if (cuts.length > 0) throw cutError(lab, `${what} while links are cut. ${cutSummary(cuts)}`);
}
