import type { RecipeInfo } from '../model/recipe.ts';
import { formatRemedyCommand, type Remedy } from '../verdict/remedy.ts';
import { listRepairs } from '../verdict/repairs.ts';
import { listHeadlineRepairs } from '../verdict/strip-repairs.ts';
import type { Verdict, VerdictInput } from '../verdict/verdict-types.ts';
import { describeRepairCost } from './cost.ts';

/** A repair that Quorate advises for a lab in its present state. */
export interface AdvisedRepair {
  readonly remedy: Remedy;
  /** The data loss or split brain that it can cause, in whole sentences. Null if it is safe. */
  readonly riskWarning: string | null;
}

/**
 * Lists the repairs of a lab in the order of the incident card, by which `quorate inspect` and `quorate repair` also
 * number them: first the safe ones, the best first, and then the risky ones. Empty during a challenge.
 */
export function listAdvisedRepairs(
  lab: VerdictInput,
  verdict: Verdict,
  recipe: Pick<RecipeInfo, 'actions' | 'canResize'> | undefined,
): readonly AdvisedRepair[] {
  if (lab.concealed === true) return [];
  const actions = recipe?.actions ?? [];
  // A green headline has no repairs of its own, but a warning may still have one.
  const remedies = verdict.mark === 'ok' ? listRepairs(lab, actions) : listHeadlineRepairs(lab, verdict, recipe);
  return remedies
    .map((remedy) => ({ remedy, riskWarning: describeRepairCost(lab, remedy, actions) }))
    .toSorted((a, b) => Number(a.riskWarning !== null) - Number(b.riskWarning !== null));
}

/** Whether a remedy starts every node of a lab that has several, as after a reboot. */
export const startsWholeLab = ({ nodes }: Pick<VerdictInput, 'nodes'>, remedy: Remedy): boolean =>
  remedy.do === 'start' && nodes.length > 1 && nodes.every(({ name }) => remedy.nodes.includes(name));

/** Formats a remedy as the shortest POSIX command line that applies it to this lab. */
export const formatRepairCommand = (
  lab: Pick<VerdictInput, 'nodes'> & { readonly name: string },
  remedy: Remedy,
): string => (startsWholeLab(lab, remedy) ? `quorate start ${lab.name}` : formatRemedyCommand(lab.name, remedy));
