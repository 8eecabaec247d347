import type { LabView, Observed } from '../../shared/lab.ts';
import type { CheckState } from '../../shared/walkthrough-view.ts';
import type { Operator, ViewCondition } from './conditions.ts';
import { findIn, type Value } from './find-in-view.ts';
import { factsOf } from './view-facts.ts';

/** The answer to a check, with a sentence that says what was seen, and what is missing. */
export interface Answer {
  readonly state: CheckState;
  readonly message: string;
}

/** What a condition comes to in a view of the lab. `unknown` if what it is about does not respond. */
export function askView({ path, compare, not }: ViewCondition, view: LabView): Answer {
  const silence = view.observed ? silenceOf(path[0]?.name ?? '', view) : 'The lab is not being observed.';
  if (silence !== null) return { state: 'unknown', message: silence };
  const found = findIn(factsOf(view), path);
  if (found.kind === 'silent') return { state: 'unknown', message: found.message };
  if (found.kind === 'missing') return { state: not ? 'done' : 'open', message: found.message };
  const { values } = found;
  if (compare === null) {
    const [value] = values;
    const isThere = value !== undefined && value.value !== null && value.value !== false;
    return {
      state: isThere === not ? 'open' : 'done',
      message: `${value?.who ?? 'It'} ${isThere ? 'exists' : 'does not exist'}.`,
    };
  }
  const open = values.filter(({ value }) => !holds(value, compare.operator, compare.value));
  const [example] = open.length > 0 ? open : values;
  if (example === undefined) return { state: 'open', message: 'There are none yet.' };
  const wanted = open.length === 0 || example.words !== null ? '' : `, expected ${wantedWords(compare)}`;
  const others = open.length > 1 ? ` (and ${open.length - 1} more)` : '';
  return { state: open.length === 0 ? 'done' : 'open', message: `${sentenceOf(example)}${wanted}${others}.` };
}

function wantedWords({ operator, value }: NonNullable<ViewCondition['compare']>): string {
  return operator === '!=' ? 'something else' : `${operatorWords[operator]}${value}`;
}

const operatorWords: Readonly<Record<Exclude<Operator, '!='>, string>> = {
  '=': '',
  '<': 'less than ',
  '<=': 'at most ',
  '>': 'more than ',
  '>=': 'at least ',
};

function sentenceOf({ who, label, value, words }: Value): string {
  if (words !== null && typeof value === 'boolean') return `${who} ${value ? words[0] : words[1]}`;
  const shown = value === null || value === '' ? 'not known yet' : String(value);
  return `${who}: ${label} is ${shown}`;
}

/** A field without a value only equals `none`: while there is no leader, it is not true that another node leads. */
function holds(value: unknown, operator: Operator, wanted: string): boolean {
  if (value === null) return operator === '=' && wanted === 'none';
  switch (operator) {
    case '=':
      return String(value) === wanted;
    case '!=':
      return String(value) !== wanted;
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

/** Why nothing can be said about a part of the view: nobody who knows it responds. The engine always knows the nodes themselves. */
function silenceOf(part: string, { nodes, logical, entities }: LabView): string | null {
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
