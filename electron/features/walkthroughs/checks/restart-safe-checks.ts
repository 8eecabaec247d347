import type { WalkthroughCheck, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { parseCheckCondition } from './conditions.ts';
import { groupIntoTasks } from '../tasks.ts';

/**
 * Returns the checks that can verify a restored snapshot of a step's start. They are the checks of the preceding step
 * that still hold after a restart of all nodes. Steps that only have text or questions are skipped.
 */
export function listRestartSafeChecks(
  steps: readonly WalkthroughStep[],
  stepIndex: number,
): {
  readonly all: readonly WalkthroughCheck[];
  /** The checks that follow the preceding step's last group of commands, so that no command can have undone them. */
  readonly final: readonly WalkthroughCheck[];
} {
  // A task is a group of commands with their checks.
  const tasksOfEarlierSteps = steps.slice(0, stepIndex).map(({ blocks }) => groupIntoTasks(blocks));
  const precedingTasks = tasksOfEarlierSteps.findLast((tasks) => tasks.length > 0) ?? [];
  const safeChecksByTask = precedingTasks.map(({ checks }) => checks.filter(survivesRestart));
  return { all: safeChecksByTask.flat(), final: safeChecksByTask.at(-1) ?? [] };
}

/**
 * Whether a check can be expected to hold after a restart of all nodes. A check about leaders, terms or roles cannot,
 * because there is a new election. Neither can a check that expects a lost quorum or a warning, because the servers may
 * then not respond at all.
 */
function survivesRestart(check: WalkthroughCheck): boolean {
  const condition = parseCheckCondition(check.condition);
  const isParseError = typeof condition === 'string';
  if (isParseError || condition.kind === 'command') return true;
  const { path, comparison, isNegated } = condition;
  // The field names in the condition's path into the lab view, including those in its filters.
  const fieldNames = path.flatMap(({ name, filters }) => [name, ...filters.map(({ key }) => key)]);
  // A check for the absence of a warning survives, but not one for its presence.
  if (fieldNames[0] === 'warnings') return isNegated;
  if (fieldNames[0] !== 'databases') return true;
  if (fieldNames.slice(-2).join('.') === 'quorum.state')
    return comparison?.operator === '=' && comparison.value === 'quorum';
  return !fieldNames.some((name) => ['leader', 'term', 'role'].includes(name));
}
