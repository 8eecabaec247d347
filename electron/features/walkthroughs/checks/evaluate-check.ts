import type { LabView } from '../../../../shared/model/lab.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import type { CheckState } from '../../../../shared/walkthrough/view.ts';
import { describeMissingItem, describeUnresponsiveSource } from './explanations/missing-words.ts';
import { toCheckSentence } from './explanations/subjects.ts';
import { describeUnmetValue } from './explanations/value-words.ts';
import type { ComparisonOperator, ViewCondition } from './conditions.ts';
import { equalsIgnoringCase, lookUpViewPath, type ViewValue } from './find-in-view.ts';
import { getLabFacts } from './view-facts.ts';

/** The result of evaluating a walkthrough check. */
export interface CheckResult {
  readonly state: CheckState;
  /** What was observed instead, or why the state is unknown. Empty if the check is done. */
  readonly message: string;
}

const doneResult: CheckResult = { state: 'done', message: '' };

/**
 * Evaluates a check's condition against a view of the lab. A condition is a path, with a comparison
 * (`members.node-2.status = ONLINE`) or without one. Without one, the value must exist, or after `not` (`isNegated`)
 * must not exist. The result is `done` if every value at the path meets the condition, `open` if one does not, and
 * `unknown` if the source of the value does not respond.
 */
export function evaluateViewCondition(condition: ViewCondition, view: LabView): CheckResult {
  const { path, comparison, isNegated } = condition;
  const unknownReason = view.observed
    ? findUnresponsiveSource(path[0]?.name ?? '', view)
    : 'The lab is not being observed.';
  if (unknownReason !== null) return { state: 'unknown', message: unknownReason };
  const facts = getLabFacts(view);
  const lookup = lookUpViewPath(facts, path);
  // `silent`: the path leads through a source that does not respond. `missing`: it names an item that its list lacks.
  if (lookup.kind === 'silent') return { state: 'unknown', message: describeUnresponsiveSource(lookup) };
  if (lookup.kind === 'missing')
    return isNegated ? doneResult : { state: 'open', message: describeMissingItem(lookup, facts) };
  const isMet = (fieldValue: ViewValue) => {
    if (comparison !== null) return satisfiesComparison(fieldValue.value, comparison.operator, comparison.value);
    return isNegated ? !exists(fieldValue) : exists(fieldValue);
  };
  const [firstUnmet, ...otherUnmet] = lookup.values.filter((fieldValue) => !isMet(fieldValue));
  if (firstUnmet === undefined) return doneResult;
  const othersClause =
    otherUnmet.length === 0 ? '' : `, and ${otherUnmet.length} more ${plural(otherUnmet.length, 'is', 'are')} not done`;
  return { state: 'open', message: toCheckSentence(`${describeUnmetValue(firstUnmet, condition)}${othersClause}`) };
}

/**
 * Turns the exit code of a check's command into its result. The last line of the output becomes the message, so that
 * the author can explain a failure.
 * @param output stdout and stderr, with secrets masked
 */
export function evaluateCommandResult(node: string, exitCode: number | null, output: string): CheckResult {
  if (exitCode === 0) return doneResult;
  const lastLine = output.trim().split('\n').at(-1)?.trim() ?? '';
  return { state: 'open', message: lastLine === '' ? `Not yet, according to ${node}.` : lastLine };
}

/** Whether a field counts as present. A list must have an item that passes the filters of the path. */
const exists = ({ value, list }: ViewValue): boolean =>
  list === undefined ? value !== null && value !== false : list.filteredItems.length > 0;

/**
 * Evaluates a comparison. A field without a value only satisfies `= none`. It does not satisfy `!=`: for example,
 * `leader != node-1` must not be met while there is no leader.
 */
function satisfiesComparison(value: unknown, operator: ComparisonOperator, expected: string): boolean {
  if (value === null) return operator === '=' && expected === 'none';
  switch (operator) {
    case '=':
      return equalsIgnoringCase(value, expected);
    case '!=':
      return !equalsIgnoringCase(value, expected);
    case '<':
      return Number(value) < Number(expected);
    case '<=':
      return Number(value) <= Number(expected);
    case '>':
      return Number(value) > Number(expected);
    case '>=':
      return Number(value) >= Number(expected);
  }
}

/**
 * Returns why a top-level field of the view is unknown, or null if it is known.
 * - `verdict` is always known, because it states any uncertainty itself.
 * - `nodes` needs the engine to respond.
 * - Any other field needs the nodes to respond. `logical` and `entities` also need their own sources, such as OVN's
 *   Northbound and Southbound.
 */
function findUnresponsiveSource(rootField: string, { nodes, logical, entities }: LabView): string | null {
  if (rootField === 'verdict') return null;
  if (rootField === 'nodes')
    return nodes.some(({ state }) => state === 'unreachable') ? 'The engine of this lab does not respond.' : null;
  const runningNodes = nodes.filter(({ state }) => state === 'running');
  // A node's `answers` is an observed value, with its own `answers`, `asking` and time of the last response.
  const pendingNode = runningNodes.find(({ answers: observation }) => observation.asking === true);
  if (pendingNode !== undefined) return `${pendingNode.name} has not responded yet.`;
  // If no node has ever responded, the lab is taken to be unformed rather than unknown: nothing listens on a MicroOVN
  // node before there is a cluster.
  const isUnformed = nodes.every(
    ({ state, answers: observation }) => state === 'running' && observation.observedAt === null,
  );
  if (isUnformed) return null;
  if (!runningNodes.some(({ answers: observation }) => observation.answers)) return 'No node responds.';
  const sourcesByField: Readonly<Record<string, readonly (Observed | null)[]>> = {
    logical: [logical.nb, logical.sb],
    entities: [entities],
  };
  const unresponsive = sourcesByField[rootField]?.find((source) => source !== null && !source.answers);
  return unresponsive ? `${unresponsive.source} does not respond.` : null;
}
