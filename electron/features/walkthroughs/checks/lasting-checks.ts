import type { Check, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { readCondition } from './conditions.ts';
import { tasksOf } from '../tasks.ts';

/**
 * The checks that a restored snapshot of a step can be held to: those of the step before it that survive a restart of
 * all nodes. Steps that only have text or questions are passed over.
 * @returns `all` of them, and the `final` ones, which no later command of their step can have undone
 */
export function lastingChecks(
  steps: readonly WalkthroughStep[],
  step: number,
): Readonly<Record<'all' | 'final', readonly Check[]>> {
  const before = steps.slice(0, step).map(({ blocks }) => tasksOf(blocks));
  const tasks = before.findLast(({ length }) => length > 0) ?? [];
  const lasting = tasks.map(({ checks }) => checks.filter(survivesRestart));
  return { all: lasting.flat(), final: lasting.at(-1) ?? [] };
}

/**
 * Restarted servers hold a new election. Without a majority they may not respond at all, and a fault can show
 * differently.
 */
function survivesRestart(check: Check): boolean {
  const condition = readCondition(check.condition);
  if (typeof condition === 'string' || condition.kind === 'command') return true;
  const { path, compare, not } = condition;
  const names = path.flatMap(({ name, where }) => [name, ...where.map(({ key }) => key)]);
  if (names[0] === 'warnings') return not;
  if (names[0] !== 'databases') return true;
  if (names.slice(-2).join('.') === 'quorum.state') return compare?.operator === '=' && compare.value === 'quorum';
  return !names.some((name) => ['leader', 'term', 'role'].includes(name));
}
