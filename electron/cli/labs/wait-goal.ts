import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { whyUnhealthy } from '../../../shared/verdict/health.ts';
import { verdictOf } from '../../../shared/verdict/verdict.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { askView } from '../../features/walkthroughs/checks/ask-view.ts';
import { readCondition, type Condition } from '../../features/walkthroughs/checks/conditions.ts';
import { whyNoField } from '../../features/walkthroughs/parsing/check-fields.ts';
import { scanShell } from '../../features/walkthroughs/parsing/commands/shell-text.ts';
import { whyAlwaysTrue, whyNeverTrue, whyUnlikely } from '../../features/walkthroughs/parsing/field-values.ts';
import { whyNoNodeOrRole } from '../../features/walkthroughs/parsing/node-names.ts';
import type { Why } from '../../features/walkthroughs/parsing/problems.ts';
import { headlineText } from './headline.ts';
import { knownRecipeOf, type Catalogue } from '../../core/recipes/catalogue.ts';

/** What `--for` asks for, with its text. */
export type Goal = (Condition | { readonly kind: 'healthy' }) & { readonly text: string };
export type CommandGoal = Extract<Goal, { kind: 'command' }>;
export type ViewGoal = Exclude<Goal, CommandGoal>;

/** How a wait goes on, and learns that it has to end. */
export interface Waiting {
  readonly signal: AbortSignal;
  /** Only look once. */
  readonly once: boolean;
  /** Gets what is missing so far, in sentences. */
  readonly onUnmet: (words: string) => void;
}

const refusal = (message: string, fix?: string) =>
  new LabError('input/invalid', message, { field: 'for', ...(fix === undefined ? {} : { fix }) });

/** Reads `--for`, as far as that is possible without the lab. @throws LabError 'input/invalid' */
export function readGoal([given = 'healthy', ...more]: readonly string[], recipes: Catalogue): Goal {
  if (more.length > 0) throw refusal('`--for` takes one condition.', 'Wait for each with a command of its own.');
  const text = given.trim();
  if (text === 'healthy') return { kind: 'healthy', text };
  if (didYouMean(text, ['healthy']) !== null) throw refusal(`"${text}" is not a condition.`, 'Did you mean "healthy"?');
  const condition = readCondition(text);
  if (typeof condition === 'string') throw refusal(condition);
  if (condition.kind === 'view') refuseFor(whyNoField(condition, { nodes: [], recipe: null, recipes }));
  else {
    const { bare, missing } = scanShell(condition.command);
    if (bare.trim() === '') throw refusal('This command is only a comment.');
    if (missing !== null) throw refusal(`This command lacks ${missing}.`);
  }
  return { ...condition, text };
}

/**
 * Refuses a goal that this lab can never reach, or always has.
 * @returns why it is probably not meant as it is written, or null
 * @throws LabError 'input/invalid'
 */
export function checkGoal(goal: Goal, view: LabView, recipes: Catalogue): string | null {
  if (goal.kind === 'healthy') return null;
  // A node that was removed already is a fine answer to `not nodes.node-3`.
  const absent =
    goal.kind === 'view' && goal.not ? goal.path.map(({ name }) => name).filter((name) => /^node-\d+$/.test(name)) : [];
  const nodes = [...new Set([...view.nodes.map(({ name }) => name), ...absent])];
  const lab = { nodes, recipe: knownRecipeOf(recipes, view.request)?.info ?? null, recipes };
  refuseFor(
    goal.kind === 'command'
      ? whyNoNodeOrRole(goal.node, lab)
      : (whyNoField(goal, lab) ?? whyNeverTrue(goal, lab) ?? whyAlwaysTrue(goal, lab)),
  );
  return goal.kind === 'view' ? (whyUnlikely(goal, lab)?.join(' ') ?? null) : null;
}

function refuseFor(why: Why | null): void {
  if (why !== null) throw refusal(why[0], why[1]);
}

/** What a view shows instead, in sentences. Null if it has reached the goal. */
export function whyNotReached(goal: ViewGoal, view: LabView): string | null {
  if (goal.kind === 'view') {
    const { state, message } = askView(goal, view);
    if (state !== 'done') return message;
    const countsOnAbsence = goal.path[0]?.name === 'warnings' && (goal.not || goal.compare !== null);
    return view.unsettled === true && countsOnAbsence ? 'Some checks have not ended.' : null;
  }
  const why = whyUnhealthy(view);
  return why === null ? null : `${why}. Headline: ${headlineText(verdictOf(view, view.at))}.`;
}
