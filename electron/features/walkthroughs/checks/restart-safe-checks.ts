import type { WalkthroughCheck, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { parseCheckCondition } from './conditions.ts';
import { groupIntoTasks } from '../tasks.ts';

/**
 * Returns the checks that can verify a restored snapshot of a step's start. They are the checks of the preceding step
 * that still hold after a restart of all nodes. A preceding step that only has text or questions is skipped in favour
 * of the one before it.
 * @returns `all` such checks, and the `final` ones. The final checks belong to that step's last task (a group of
 *   commands with their checks), so no later command can have undone them
 */
export function listRestartSafeChecks(
  steps: readonly WalkthroughStep[],
  step: number,
): Readonly<Record<'all' | 'final', readonly WalkthroughCheck[]>> {
  const earlierSteps = steps.slice(0, step).map(({ blocks }) => groupIntoTasks(blocks));
  const tasks = earlierSteps.findLast(({ length }) => length > 0) ?? [];
  const safeChecks = tasks.map(({ checks }) => checks.filter(survivesRestart));
  return { all: safeChecks.flat(), final: safeChecks.at(-1) ?? [] };
}

/**
 * Whether a check can be expected to hold after a restart of all nodes. A check about leaders, terms or roles cannot,
 * because there is a new election. Neither can a check that expects a lost quorum or a warning, because the servers may
 * then not respond at all.
 */
function survivesRestart(check: WalkthroughCheck): boolean {
  const condition = parseCheckCondition(check.condition);
  if (typeof condition === 'string' || condition.kind === 'command') return true;
  const { path, compare, not } = condition;
  const names = path.flatMap(({ name, where }) => [name, ...where.map(({ key }) => key)]);
  // Only the absence of a warning survives.
  if (names[0] === 'warnings') return not;
  if (names[0] !== 'databases') return true;
  if (names.slice(-2).join('.') === 'quorum.state') return compare?.operator === '=' && compare.value === 'quorum';
  return !names.some((name) => ['leader', 'term', 'role'].includes(name));
}
