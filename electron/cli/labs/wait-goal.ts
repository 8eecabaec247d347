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
  readonly checksOnlyOnce: boolean;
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
  const isErrorMessage = typeof condition === 'string';
  if (isErrorMessage) throw createGoalError(condition);
  if (condition.kind === 'view') throwIfInvalid(validateConditionPath(condition, { nodes: [], recipe: null, recipes }));
  else {
    // `maskedText` is blank if the command consists only of comments. `missingSyntax` names what is unclosed, such as a
    // quote.
    const { maskedText, missingSyntax } = scanShell(condition.command);
    if (maskedText.trim() === '') throw createGoalError('This command is only a comment.');
    if (missingSyntax !== null) throw createGoalError(`This command lacks ${missingSyntax}.`);
  }
  return { ...condition, text };
}

/**
 * Rejects a goal that this lab can never reach, or that is always true. Of a command goal, only the node is checked. A
 * view goal is a path into the lab's view, such as `nodes.node-3`, and can be negated with `not`.
 * @returns a warning if the goal is probably not what the user meant, otherwise null
 * @throws LabError 'input/invalid'
 */
export function checkWaitGoal(goal: WaitGoal, view: LabView, recipes: Catalogue): string | null {
  if (goal.kind === 'healthy') return null;
  // A negated goal such as `not nodes.node-3` may name a node that has already been removed.
  const namesInNegatedPath = goal.kind === 'view' && goal.isNegated ? goal.path.map(({ name }) => name) : [];
  const negatedNodes = namesInNegatedPath.filter((name) => /^node-\d+$/.test(name));
  const nodes = [...new Set([...view.nodes.map(({ name }) => name), ...negatedNodes])];
  const validationContext = { nodes, recipe: findLabRecipe(recipes, view.request)?.info ?? null, recipes };
  if (goal.kind === 'command') {
    throwIfInvalid(validateNodeOrRole(goal.node, validationContext));
    return null;
  }
  throwIfInvalid(
    validateConditionPath(goal, validationContext) ??
      detectNeverTrue(goal, validationContext) ??
      detectAlwaysTrue(goal, validationContext),
  );
  const warningAndFix = detectUnlikelyCondition(goal, validationContext);
  return warningAndFix?.join(' ') ?? null;
}

function throwIfInvalid(problem: ProblemText | null): void {
  if (problem === null) return;
  const [message, fix] = problem;
  throw createGoalError(message, fix);
}

/** Returns null if the lab has reached the goal, and otherwise sentences that say what its state is instead. */
export function explainUnmetGoal(goal: ViewGoal, view: LabView): string | null {
  if (goal.kind === 'view') {
    const { state, message } = evaluateViewCondition(goal, view);
    const isConditionTrue = state === 'done';
    if (!isConditionTrue) return message;
    const isNegationOrComparison = goal.isNegated || goal.comparison !== null;
    // Such a goal may only be true because a check is still running, and its warning has not appeared yet.
    const reliesOnAbsentWarnings = goal.path[0]?.name === 'warnings' && isNegationOrComparison;
    return view.unsettled === true && reliesOnAbsentWarnings ? 'Some checks have not finished.' : null;
  }
  const unhealthyReason = explainUnhealthy(view);
  return unhealthyReason === null
    ? null
    : `${unhealthyReason}. Headline: ${formatHeadlineText(computeVerdict(view, view.at))}.`;
}
