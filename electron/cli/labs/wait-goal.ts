import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { explainUnhealthy } from '../../../shared/verdict/health.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { evaluateViewCondition } from '../../features/walkthroughs/checks/evaluate-check.ts';
import { parseCheckCondition, type CheckCondition } from '../../features/walkthroughs/checks/conditions.ts';
import { validateConditionPath } from '../../features/walkthroughs/parsing/check-fields.ts';
import { scanShell } from '../../features/walkthroughs/parsing/commands/shell-text.ts';
import {
  detectAlwaysTrue,
  detectNeverTrue,
  detectUnlikelyCondition,
} from '../../features/walkthroughs/parsing/field-values.ts';
import { validateNodeOrRole } from '../../features/walkthroughs/parsing/node-names.ts';
import type { ProblemText } from '../../features/walkthroughs/parsing/problems.ts';
import { formatHeadlineText } from './headline.ts';
import { findLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';

/** The condition that `quorate wait --for` waits for, with its text as typed. */
export type WaitGoal = (CheckCondition | { readonly kind: 'healthy' }) & { readonly text: string };
/** A goal that is reached when a command succeeds on a node. */
export type CommandGoal = Extract<WaitGoal, { kind: 'command' }>;
/** A goal that is evaluated against the lab's view. */
export type ViewGoal = Exclude<WaitGoal, CommandGoal>;

/** Controls a running `quorate wait`: when it stops, and where it reports an unmet goal. */
export interface WaitControl {
  readonly signal: AbortSignal;
  /** Whether to check only once, as with `--timeout 0`. */
  readonly once: boolean;
  /** Called with sentences that say why the goal is not reached yet. */
  readonly onUnmet: (reason: string) => void;
}

const createGoalError = (message: string, fix?: string) =>
  new LabError('input/invalid', message, { field: 'for', ...(fix === undefined ? {} : { fix }) });

/** Parses `--for`, and validates it as far as that is possible without the lab. @throws LabError 'input/invalid' */
export function parseWaitGoal(
  [firstValue = 'healthy', ...extraValues]: readonly string[],
  recipes: Catalogue,
): WaitGoal {
  if (extraValues.length > 0)
    throw createGoalError('`--for` takes one condition.', 'Wait for each with a command of its own.');
  const text = firstValue.trim();
  if (text === 'healthy') return { kind: 'healthy', text };
  if (didYouMean(text, ['healthy']) !== null)
    throw createGoalError(`"${text}" is not a condition.`, 'Did you mean "healthy"?');
  const condition = parseCheckCondition(text);
  // The parser returns a string, its error message, if the text is not a condition.
  if (typeof condition === 'string') throw createGoalError(condition);
  if (condition.kind === 'view') throwIfInvalid(validateConditionPath(condition, { nodes: [], recipe: null, recipes }));
  else {
    // `maskedText` is the command without its comments. `missingSyntax` names what is unclosed, such as a quote.
    const { maskedText, missingSyntax } = scanShell(condition.command);
    if (maskedText.trim() === '') throw createGoalError('This command is only a comment.');
    if (missingSyntax !== null) throw createGoalError(`This command lacks ${missingSyntax}.`);
  }
  return { ...condition, text };
}

/**
 * Rejects a goal that this lab can never reach, or that is always true. A command goal is only checked for its node. A
 * view goal has a `path` into the lab's view, such as `nodes.node-3`, which `not` can negate.
 * @returns a warning if the goal is probably not what the user meant, otherwise null
 * @throws LabError 'input/invalid'
 */
export function checkWaitGoal(goal: WaitGoal, view: LabView, recipes: Catalogue): string | null {
  if (goal.kind === 'healthy') return null;
  // A negated goal such as `not nodes.node-3` may name a node that has already been removed.
  const negatedNodes =
    goal.kind === 'view' && goal.not ? goal.path.map(({ name }) => name).filter((name) => /^node-\d+$/.test(name)) : [];
  const nodes = [...new Set([...view.nodes.map(({ name }) => name), ...negatedNodes])];
  const validationContext = { nodes, recipe: findLabRecipe(recipes, view.request)?.info ?? null, recipes };
  throwIfInvalid(
    goal.kind === 'command'
      ? validateNodeOrRole(goal.node, validationContext)
      : (validateConditionPath(goal, validationContext) ??
          detectNeverTrue(goal, validationContext) ??
          detectAlwaysTrue(goal, validationContext)),
  );
  return goal.kind === 'view' ? (detectUnlikelyCondition(goal, validationContext)?.join(' ') ?? null) : null;
}

function throwIfInvalid(problem: ProblemText | null): void {
  if (problem === null) return;
  const [message, fix] = problem;
  throw createGoalError(message, fix);
}

/**
 * Returns null if the view has reached the goal, otherwise sentences that say what it shows instead. A goal that relies
 * on the absence of warnings is not reached while checks are still running.
 */
export function explainUnmetGoal(goal: ViewGoal, view: LabView): string | null {
  if (goal.kind === 'view') {
    const { state, message } = evaluateViewCondition(goal, view);
    const isConditionTrue = state === 'done';
    if (!isConditionTrue) return message;
    // A negated goal or a comparison on `warnings` can be true only because a warning has not appeared yet.
    const reliesOnAbsentWarnings = goal.path[0]?.name === 'warnings' && (goal.not || goal.compare !== null);
    return view.unsettled === true && reliesOnAbsentWarnings ? 'Some checks have not finished.' : null;
  }
  const why = explainUnhealthy(view);
  return why === null ? null : `${why}. Headline: ${formatHeadlineText(computeVerdict(view, view.at))}.`;
}
