import { LabError } from '../../../../shared/errors.ts';
import { followLab } from '../../../../shared/rpc/follow-lab.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { Walkthrough, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { deferred } from '../../../lib/deferred.ts';
import { withTimeout } from '../../../lib/with-timeout.ts';
import { evaluateViewCondition } from './evaluate-check.ts';
import { validateConditionPath } from '../parsing/check-fields.ts';
import { toCheckSentence } from './explanations/subjects.ts';
import { describeUnmetValue } from './explanations/value-words.ts';
import { parseCheckCondition, type ViewCondition } from './conditions.ts';
import { lookUpViewPath, type ViewValue } from './find-in-view.ts';
import type { ParseContext } from '../parsing/parse-context.ts';
import { substituteVariables, listShellVariables } from '../variables.ts';
import { getLabFacts } from './view-facts.ts';

/** How long to wait for a node that matches. An election in MicroOVN takes 16 s. */
const findTimeoutMs = 30_000;

/**
 * The nodes that a walkthrough's `find` entries have resolved to, by variable name. With the entry
 * `leader: databases.nb.quorum.leader` in the front matter, `$leader` may resolve to `node-2`.
 */
export type FoundNodes = ReadonlyMap<string, string>;

type WalkthroughWithFind = Pick<Walkthrough, 'find' | 'steps'>;

/** Matches a path, without its filters, that ends at a node's name or at a list whose items each belong to a node. */
const nodeFieldPattern = /^(?:nodes|members|.*\.(?:leader|node|replicas|on))$/;

/**
 * Validates the path of a `find` entry in the front matter. Returns a message and a fix if it cannot name a node,
 * otherwise null.
 */
export function validateFindPath(
  path: string,
  context: Pick<ParseContext, 'nodes' | 'recipe' | 'recipes'>,
): readonly [string, string] | null {
  const fix = 'E.g. `databases.nb.quorum.leader`, or `databases.nb.replicas[leads=false]` for the first of a list.';
  const condition = parsePlainPath(path);
  if (condition === null) return [`"${path}" is not a field of the lab.`, fix];
  const field = condition.path.map(({ name }) => name).join('.');
  return (
    validateConditionPath(condition, context) ??
    (nodeFieldPattern.test(field) ? null : [`"${path}" does not name a node.`, fix])
  );
}

/** Returns the `find` variables that a step uses, in the order of the front matter. */
export function listFindVariablesUsed({ find = {}, steps }: WalkthroughWithFind, stepIndex: number): readonly string[] {
  const used = new Set<string>();
  // `mapStrings` is used here only to visit every string of the step, so its result is discarded.
  mapStrings(steps[stepIndex], (text) => {
    for (const name of listShellVariables(text)) used.add(name);
    return text;
  });
  return Object.keys(find).filter((name) => used.has(name));
}

/** Returns the `find` variables that this step is the first to use. They are resolved when the step begins. */
export function listFindVariablesIntroduced(walkthrough: WalkthroughWithFind, stepIndex: number): readonly string[] {
  const usedEarlier = walkthrough.steps
    .slice(0, stepIndex)
    .flatMap((_step, earlierIndex) => listFindVariablesUsed(walkthrough, earlierIndex));
  return listFindVariablesUsed(walkthrough, stepIndex).filter((name) => !usedEarlier.includes(name));
}

/**
 * Returns the step with the `find` variables in its text, commands and checks replaced by their nodes. IDs do not
 * change.
 */
export const substituteFoundNodes = (step: WalkthroughStep, foundNodes: FoundNodes): WalkthroughStep =>
  foundNodes.size === 0 ? step : mapStrings(step, (text) => substituteVariables(text, foundNodes));

/**
 * Resolves the `find` variables that a step uses and that are not known yet, such as `$leader`. Waits while the lab has
 * no matching node, e.g. during an election.
 * @returns the known and the newly resolved variables
 * @throws LabError 'step/timeout' with the last reason why there was no match, or 'cancelled'
 */
export async function resolveFindVariables(
  walkthrough: WalkthroughWithFind,
  stepIndex: number,
  knownNodes: FoundNodes,
  { client, lab: labName, signal }: { client: Pick<BackendClient, 'subscribe'>; lab: string; signal: AbortSignal },
): Promise<FoundNodes> {
  if (listFindVariablesUsed(walkthrough, stepIndex).every((name) => knownNodes.has(name))) return knownNodes;
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  let lastReason = 'The lab does not respond.';
  const fix = 'Repair the lab, or go to the start of this step again.';
  const resolution = deferred<FoundNodes>();
  const onView = (view: LabView) => {
    const nodesOrReason = resolveFindVariablesInView(view, walkthrough, stepIndex, knownNodes);
    if (typeof nodesOrReason === 'string') lastReason = nodesOrReason;
    else resolution.resolve(nodesOrReason);
  };
  const unsubscribe = followLab(client, labName, onView, () => (lastReason = `There is no lab ${labName}.`));
  const createTimeoutError = () => new LabError('step/timeout', lastReason, { fix });
  return withTimeout(resolution.promise, findTimeoutMs, createTimeoutError, { signal }).finally(unsubscribe);
}

/**
 * Resolves a step's `find` variables in a single view of the lab. It takes them in order, because a variable's path can
 * use an earlier variable. Returns a message instead if a variable has no matching node.
 */
export function resolveFindVariablesInView(
  view: LabView,
  walkthrough: WalkthroughWithFind,
  stepIndex: number,
  knownNodes: FoundNodes,
): FoundNodes | string {
  const names = listFindVariablesUsed(walkthrough, stepIndex);
  const resolvedNodes = new Map(knownNodes);
  for (const name of names.filter((one) => !knownNodes.has(one))) {
    const describeMissingNode = (reason: string) =>
      `This step needs a node as its "${name}", and there is none. ${reason}`.trim();
    const condition = parsePlainPath(substituteVariables(walkthrough.find?.[name] ?? '', resolvedNodes));
    // This cannot happen in a valid walkthrough, because the parser rejects such a path.
    if (condition === null) return describeMissingNode('');
    const { state, message } = evaluateViewCondition(condition, view);
    const lookup = lookUpViewPath(getLabFacts(view), condition.path);
    const [value] = lookup.kind === 'values' ? lookup.values : [];
    if (state !== 'done' || value === undefined) return describeMissingNode(message);
    const takenNodes = names.map((other) => resolvedNodes.get(other));
    const node = chooseNode(value, takenNodes);
    if (node === undefined) return describeMissingNode(toCheckSentence(describeUnmetValue(value, condition)));
    resolvedNodes.set(name, node);
  }
  return resolvedNodes;
}

/**
 * Returns the node that a value names. For a list, returns the node of the first item that passes the path's filters,
 * responds, and is not taken.
 * @param takenNodes the nodes that other variables of the step have resolved to
 */
function chooseNode({ value, list }: ViewValue, takenNodes: readonly (string | undefined)[]): string | undefined {
  if (list === undefined) return String(value);
  // Skip items that do not respond, because their fields are stale, unless the path filters by `answers`.
  const filtersByAnswers = list.where.some(({ key }) => key === 'answers');
  const usableItems = list.filteredItems.filter(({ answers }) => answers !== false || filtersByAnswers);
  return usableItems.map((item) => String(item['node'] ?? item['name'])).find((node) => !takenNodes.includes(node));
}

/** Parses a condition that is only a path, without `not` or a comparison. Returns null for anything else. */
function parsePlainPath(path: string): ViewCondition | null {
  const condition = parseCheckCondition(path);
  const isPath =
    typeof condition !== 'string' && condition.kind === 'view' && condition.comparison === null && !condition.isNegated;
  return isPath ? condition : null;
}

/** Returns a deep copy of plain data with `change` applied to every string. */
function mapStrings<T>(data: T, change: (text: string) => string): T {
  if (data === undefined) return data;
  return JSON.parse(JSON.stringify(data), (_key, value: unknown) =>
    typeof value === 'string' ? change(value) : value,
  ) as T;
}
