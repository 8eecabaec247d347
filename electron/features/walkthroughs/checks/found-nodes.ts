import { LabError } from '../../../../shared/errors.ts';
import { followLab } from '../../../../shared/rpc/follow-lab.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Client } from '../../../../shared/rpc/client.ts';
import type { Walkthrough, WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { deferred } from '../../../lib/deferred.ts';
import { withTimeout } from '../../../lib/with-timeout.ts';
import { askView } from './ask-view.ts';
import { whyNoField } from '../parsing/check-fields.ts';
import { sentence } from './words/subjects.ts';
import { valueWords } from './words/value-words.ts';
import { readCondition, type ViewCondition } from './conditions.ts';
import { findIn, type Value } from './find-in-view.ts';
import type { Reading } from '../parsing/reading.ts';
import { fillIn, variablesIn } from '../variables.ts';
import { factsOf } from './view-facts.ts';

/** Milliseconds in which a node must be found. An election of MicroOVN takes 16 s. */
const findTimeout = 30_000;

/** Nodes by the names that a walkthrough's `find` gives them, e.g. `node-2` for `leader`. */
export type FoundNodes = ReadonlyMap<string, string>;

type Finding = Pick<Walkthrough, 'find' | 'steps'>;

/** Fields that name a node, and lists whose items belong to one. */
const namesNode = /^(?:nodes|members|.*\.(?:leader|node|replicas|on))$/;

/** Why a path of `find` cannot name a node. Returns a message and a fix, or null. */
export function whyNotFindable(
  path: string,
  reading: Pick<Reading, 'nodes' | 'recipe' | 'recipes'>,
): readonly [string, string] | null {
  const fix = 'E.g. `databases.nb.quorum.leader`, or `databases.nb.replicas[leads=false]` for the first of a list.';
  const condition = pathOf(path);
  if (condition === null) return [`"${path}" is not a field of the lab.`, fix];
  const field = condition.path.map(({ name }) => name).join('.');
  return whyNoField(condition, reading) ?? (namesNode.test(field) ? null : [`"${path}" does not name a node.`, fix]);
}

/** The names of `find` that a step mentions, in the order of the front matter. */
export function namesUsedAt({ find = {}, steps }: Finding, index: number): readonly string[] {
  const used = new Set<string>();
  mapTexts(steps[index], (text) => {
    for (const name of variablesIn(text)) used.add(name);
    return text;
  });
  return Object.keys(find).filter((name) => used.has(name));
}

/** The names of `find` that a step is the first to mention. They are looked up when it begins. */
export function namesFoundAt(walkthrough: Finding, index: number): readonly string[] {
  const before = walkthrough.steps.slice(0, index).flatMap((_step, at) => namesUsedAt(walkthrough, at));
  return namesUsedAt(walkthrough, index).filter((name) => !before.includes(name));
}

/** A step with the nodes in place of their names, in its text, commands and checks. Ids do not change. */
export const withNodes = (step: WalkthroughStep, found: FoundNodes): WalkthroughStep =>
  found.size === 0 ? step : mapTexts(step, (text) => fillIn(text, found));

/**
 * Looks up the names that a step mentions and that are not known yet. Waits while the lab has no such node, e.g. during
 * an election.
 * @returns the known ones and the new ones
 * @throws LabError 'step/timeout' with what was last seen, 'cancelled'
 */
export async function findNodes(
  walkthrough: Finding,
  index: number,
  known: FoundNodes,
  { client, lab, signal }: { client: Pick<Client, 'subscribe'>; lab: string; signal: AbortSignal },
): Promise<FoundNodes> {
  if (namesUsedAt(walkthrough, index).every((name) => known.has(name))) return known;
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
  let seen = 'The lab does not respond.';
  const fix = 'Repair the lab, or go to the start of this step again.';
  const all = deferred<FoundNodes>();
  const onView = (view: LabView) => {
    const found = nodesIn(view, walkthrough, index, known);
    if (typeof found === 'string') seen = found;
    else all.resolve(found);
  };
  const stop = followLab(client, lab, onView, () => (seen = `There is no lab ${lab}.`));
  const late = () => new LabError('step/timeout', seen, { fix });
  return withTimeout(all.promise, findTimeout, late, { signal }).finally(stop);
}

/** The same in one view of the lab. Returns a sentence if a node is missing. */
export function nodesIn(view: LabView, walkthrough: Finding, index: number, known: FoundNodes): FoundNodes | string {
  const names = namesUsedAt(walkthrough, index);
  const found = new Map(known);
  for (const name of names.filter((one) => !known.has(one))) {
    const missing = (why: string) => `This step needs a node as its "${name}", and there is none. ${why}`.trim();
    const condition = pathOf(fillIn(walkthrough.find?.[name] ?? '', found));
    // The reader has refused it.
    if (condition === null) return missing('');
    const { state, message } = askView(condition, view);
    const inView = findIn(factsOf(view), condition.path);
    const [value] = inView.kind === 'values' ? inView.values : [];
    if (state !== 'done' || value === undefined) return missing(message);
    const node = nodeOf(
      value,
      names.map((other) => found.get(other)),
    );
    if (node === undefined) return missing(sentence(valueWords(value, condition)));
    found.set(name, node);
  }
  return found;
}

/** @param taken nodes that a list may not yield, because they have another part in the step */
function nodeOf({ value, list }: Value, taken: readonly (string | undefined)[]): string | undefined {
  if (list === undefined) return String(value);
  // What a silent item says about itself is old.
  const current = list.kept.filter(
    ({ answers }) => answers !== false || list.where.some(({ key }) => key === 'answers'),
  );
  return current.map((item) => String(item['node'] ?? item['name'])).find((node) => !taken.includes(node));
}

function pathOf(path: string): ViewCondition | null {
  const condition = readCondition(path);
  const isPath =
    typeof condition !== 'string' && condition.kind === 'view' && condition.compare === null && !condition.not;
  return isPath ? condition : null;
}

/** A copy of plain data with each text changed. */
function mapTexts<T>(data: T, change: (text: string) => string): T {
  if (data === undefined) return data;
  return JSON.parse(JSON.stringify(data), (_key, value: unknown) =>
    typeof value === 'string' ? change(value) : value,
  ) as T;
}
