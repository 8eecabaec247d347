import type { LabView } from '../../../../shared/model/lab.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import type { CheckState } from '../../../../shared/walkthrough/view.ts';
import { missingSentence, silentSentence } from './words/missing-words.ts';
import { sentence } from './words/subjects.ts';
import { valueWords } from './words/value-words.ts';
import type { Operator, ViewCondition } from './conditions.ts';
import { equals, findIn, type Value } from './find-in-view.ts';
import { factsOf } from './view-facts.ts';

/** The answer to a check. */
export interface Answer {
  readonly state: CheckState;
  /** What was seen instead, or why nothing is known. Empty if the check is done. */
  readonly message: string;
}

const done: Answer = { state: 'done', message: '' };

/** What a condition comes to in a view of the lab. `unknown` if what it is about does not respond. */
export function askView(condition: ViewCondition, view: LabView): Answer {
  const { path, compare, not } = condition;
  const silence = view.observed ? silenceOf(path[0]?.name ?? '', view) : 'The lab is not being observed.';
  if (silence !== null) return { state: 'unknown', message: silence };
  const facts = factsOf(view);
  const found = findIn(facts, path);
  if (found.kind === 'silent') return { state: 'unknown', message: silentSentence(found) };
  if (found.kind === 'missing') return not ? done : { state: 'open', message: missingSentence(found, facts) };
  const [first, ...more] = found.values.filter((seen) =>
    compare === null ? isThere(seen) === not : !holds(seen.value, compare.operator, compare.value),
  );
  if (first === undefined) return done;
  const others = more.length === 0 ? '' : `, and ${more.length} more ${plural(more.length, 'is', 'are')} not done`;
  return { state: 'open', message: sentence(`${valueWords(first, condition)}${others}`) };
}

/**
 * What the command of a check comes to. Its author can explain a failure with the last line that it prints.
 * @param output both streams, with secrets masked
 */
export function askCommand(node: string, exitCode: number | null, output: string): Answer {
  if (exitCode === 0) return done;
  const last = output.trim().split('\n').at(-1)?.trim() ?? '';
  return { state: 'open', message: last === '' ? `Not yet, according to ${node}.` : last };
}

const isThere = ({ value, list }: Value): boolean =>
  list === undefined ? value !== null && value !== false : list.kept.length > 0;

/** A field without a value only equals `none`: while there is no leader, it is not true that another node leads. */
function holds(value: unknown, operator: Operator, wanted: string): boolean {
  if (value === null) return operator === '=' && wanted === 'none';
  switch (operator) {
    case '=':
      return equals(value, wanted);
    case '!=':
      return !equals(value, wanted);
    case '<':
      return Number(value) < Number(wanted);
    case '<=':
      return Number(value) <= Number(wanted);
    case '>':
      return Number(value) > Number(wanted);
    case '>=':
      return Number(value) >= Number(wanted);
  }
}

/**
 * Why nothing can be said about a part of the view: nobody who knows it responds. The engine always knows the nodes
 * themselves, and a verdict says what it does not know.
 */
function silenceOf(part: string, { nodes, logical, entities }: LabView): string | null {
  if (part === 'verdict') return null;
  if (part === 'nodes')
    return nodes.some(({ state }) => state === 'unreachable') ? 'The engine of this lab does not respond.' : null;
  const running = nodes.filter(({ state }) => state === 'running');
  const asking = running.find(({ answers }) => answers.asking === true);
  if (asking !== undefined) return `${asking.name} has not responded yet.`;
  // Nothing listens on a MicroOVN node before there is a cluster, so nobody ever responded.
  const isUnformed = nodes.every(({ state, answers }) => state === 'running' && answers.observedAt === null);
  if (isUnformed) return null;
  if (!running.some(({ answers }) => answers.answers)) return 'No node responds.';
  const sources: Readonly<Record<string, readonly (Observed | null)[]>> = {
    logical: [logical.nb, logical.sb],
    entities: [entities],
  };
  const silent = sources[part]?.find((source) => source !== null && !source.answers);
  return silent ? `${silent.source} does not respond.` : null;
}
