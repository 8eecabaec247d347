import type { DatabaseView } from '../../shared/model/database.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import { quorumOf } from '../../shared/verdict/quorum.ts';
import type { ActionInfo } from '../../shared/model/recipe.ts';
import type { Remedy } from '../../shared/verdict/remedy.ts';
import { repairsOf } from '../../shared/verdict/repairs.ts';
import type { RunView } from '../../shared/model/run.ts';
import { listed } from '../../shared/text/sentences.ts';
import { hasNoCopies } from '../../shared/verdict/strip-cell.ts';
import { severityOf, verdictOf } from '../../shared/verdict/verdict.ts';
import type { Judged } from '../../shared/verdict/judged.ts';
import { progressOf } from '../lib/progress.ts';
import { remedyTitle } from '../lib/remedy-title.ts';
import { words } from '../lib/words.ts';
import type { MarkKind } from '../parts/kinds.ts';

/** The one button that helps. */
export type Help =
  | { readonly do: 'open'; readonly title: string }
  | { readonly do: 'finish-restore'; readonly title: string }
  | { readonly do: 'start-all'; readonly title: string }
  | { readonly do: 'remedy'; readonly title: string; readonly remedy: Remedy };

/** How the heading counts a lab. */
export type LabGroup = 'running' | 'needs attention' | 'stopped' | 'changing';

/** A row of "Your labs": a mark, a headline with a note, and the button that helps most. */
export interface RowContent {
  readonly mark: MarkKind;
  readonly group: LabGroup;
  readonly tone: 'plain' | 'warn' | 'danger';
  /** Under the name, e.g. `2 of 3 nodes running`. */
  readonly nodes: string;
  /** Without a full stop. */
  readonly headline: string;
  readonly note: string;
  /** Whether the headline or the note rests on an observation of the databases, which has an age. */
  readonly isObserved: boolean;
  readonly help: Help;
}

/** What is known about a lab besides its summary. */
export interface RowFacts {
  /** The run that changes the lab, or waits for the user. */
  readonly run: RunView | undefined;
  /** The current observation, or else the last one. Empty if the lab was never observed. */
  readonly databases: readonly DatabaseView[];
  /** The nodes of the current observation, which also say whether they respond. */
  readonly nodes?: Judged['nodes'] | undefined;
  /** Of the recipe. */
  readonly actions?: readonly ActionInfo[] | undefined;
  readonly engineAnswers: boolean;
  /** Whether this row observes its lab now. If not, a missing answer stays missing. */
  readonly isWatched: boolean;
  /** Name of the snapshot that the lab is only partly restored to. */
  readonly restoring?: string | undefined;
}

/**
 * The worst problem comes first: no engine, a run that waits for the user, an interrupted restore, then what the lab's
 * own screen shows, with the same colour and the same first repair.
 */
export function rowContent(lab: LabSummary, facts: RowFacts): RowContent {
  const content = contentOf(lab, facts);
  return { ...content, headline: content.headline.replace(/\.$/, '') };
}

/** The same from the last observation, for a lab that may not be watched. */
export function lastKnown(lab: LabSummary, runs: readonly RunView[], restoring: string | undefined): RowContent {
  const run = runs.find((candidate) => candidate.lab === lab.name);
  return rowContent(lab, { run, databases: lab.databases, engineAnswers: true, isWatched: false, restoring });
}

function contentOf(lab: LabSummary, facts: RowFacts): RowContent {
  const { run, databases, engineAnswers, isWatched, restoring } = facts;
  const open: Help = { do: 'open', title: words.row.open };
  const running = lab.nodes.filter((node) => node.state === 'running').length;
  const all = lab.nodes.length;
  const nodes = running === all || running === 0 ? words.home.nodes(all) : words.row.someRunning(running, all);
  const base = { nodes, isObserved: false, note: '', tone: 'plain', help: open } as const;

  if (!engineAnswers)
    return { ...base, mark: 'todo', group: 'stopped', headline: words.row.unknown, note: words.row.engineAway };
  if (run !== undefined) return { ...base, ...runContent(run) };
  if (lab.runId !== null || lab.state === 'forming' || lab.warnings[0]?.code === 'change/running')
    return { ...base, mark: 'run', group: 'changing', headline: words.row.changing };
  if (restoring !== undefined)
    return {
      ...base,
      ...needsAttention,
      headline: words.row.partlyRestored(restoring),
      note: words.row.restoreStopped,
      help: { do: 'finish-restore', title: words.run.finishRestore },
    };

  if (lab.concealed === true)
    return { ...base, mark: 'todo', group: running > 0 ? 'running' : 'stopped', headline: verdictOf(lab, 0).text };
  if (lab.warnings[0]?.code === 'proof/interrupted') return { ...base, ...incomplete(lab) };

  const judged = { ...lab, nodes: facts.nodes ?? lab.nodes, databases };
  const verdict = verdictOf(judged, 0);
  const severity = severityOf(verdict);
  const actions = facts.actions ?? [];
  const [remedy] = repairsOf(judged, actions);
  const help: Help = remedy === undefined ? open : { do: 'remedy', title: remedyTitle(remedy, actions), remedy };
  const quorums = databases.map(quorumOf);
  const observed = { ...base, isObserved: true, headline: verdict.text, note: verdict.detail && `${verdict.detail}.` };
  const down = nodesDown(lab);
  if (running > 0 && severity === 'danger')
    return { ...observed, ...needsAttention, mark: 'danger', tone: 'danger', help };
  const isKnown = quorums.some(({ state }) => state !== 'unknown');
  if (lab.state === 'incomplete' && (lab.nodes.some(({ state }) => state === 'created') || (down === null && !isKnown)))
    return { ...base, ...incomplete(lab) };
  if (running === 0 && down !== null && down.isAtRest) {
    const start: Help = { do: 'start-all', title: words.row.start };
    return {
      ...base,
      mark: 'stopped',
      group: 'stopped',
      headline: words.row.stopped,
      note: words.row.allStopped,
      help: start,
    };
  }
  if (down !== null) {
    const isUnknown = lab.nodes.every(({ state }) => state === 'unreachable');
    const note = isKnown
      ? verdict.text.replace(/(?<!…)$/, '.')
      : isUnknown
        ? words.row.mayRun
        : words.row.others(running, all);
    const isFine = isKnown && verdict.mark === 'ok';
    return {
      ...base,
      ...(isFine ? { mark: 'ok', group: 'running' } : needsAttention),
      isObserved: isKnown,
      headline: down.headline,
      note,
      help,
    };
  }
  if (severity === 'warn' && remedy?.do === 'finish') return { ...base, ...incomplete(lab) };
  if (databases.length > 0 && databases.every(hasNoCopies))
    return { ...base, mark: 'todo', group: 'running', headline: verdict.text };
  const unknown = isWatched
    ? ({ ...base, mark: 'run', group: 'running', headline: words.row.checking } as const)
    : ({ ...base, mark: 'todo', group: 'running', headline: words.row.unknown } as const);
  if (databases.length === 0) {
    const [warning] = lab.warnings;
    if (warning !== undefined) return { ...unknown, mark: 'warn', headline: words.row.unknown, note: warning.message };
    return { ...unknown, note: isWatched ? '' : words.row.neverChecked };
  }
  if (!isKnown) return { ...unknown, note: isWatched ? words.row.noResponseYet : words.row.noResponse };
  if (severity === 'warn') return { ...observed, ...needsAttention, help };
  // Nobody waits for the answers that were missing at the last check.
  if (verdict.mark === 'run' && !isWatched) return { ...unknown, note: words.row.noResponse };
  return { ...observed, mark: verdict.mark, group: 'running' };
}

/**
 * Beside the heading, e.g. `2 running, 1 needs attention`.
 * @param restoring the snapshot that a lab is only partly restored to
 */
export function countLabs(
  labs: readonly LabSummary[],
  runs: readonly RunView[],
  restoring: (lab: string) => string | undefined,
): string {
  const groups = labs.map((lab) => lastKnown(lab, runs, restoring(lab.name)).group);
  const counted: readonly (readonly [LabGroup, (number: number) => string])[] = [
    ['running', words.home.running],
    ['changing', words.home.changing],
    ['needs attention', words.home.needsAttention],
    ['stopped', words.home.stopped],
  ];
  return counted
    .map(([group, text]) => [groups.filter((one) => one === group).length, text] as const)
    .flatMap(([number, text]) => (number > 0 ? [text(number)] : []))
    .join(', ');
}

const needsAttention = { mark: 'warn', group: 'needs attention', tone: 'warn' } as const;

/** A lab whose deploy did not finish. */
function incomplete({ warnings: [warning] }: LabSummary): Omit<RowContent, 'nodes' | 'isObserved'> {
  return {
    ...needsAttention,
    headline: words.row.incomplete,
    note: warning?.message ?? words.row.notOurs,
    help: { do: 'remedy', title: words.row.finish, remedy: { do: 'finish' } },
  };
}

function runContent(run: RunView): Pick<RowContent, 'mark' | 'group' | 'tone' | 'headline' | 'note' | 'help'> {
  const { at, all } = progressOf(run);
  const help: Help = { do: 'open', title: words.row.show };
  if (run.state === 'failed') {
    const headline = `${words.run.stoppedAt(at, all)}.`;
    return { ...needsAttention, mark: 'danger', tone: 'danger', headline, note: run.error?.message ?? '', help };
  }
  const note = run.steps[at - 1]?.title ?? '';
  return { mark: 'run', group: 'changing', tone: 'plain', headline: words.row.step(at, all), note, help };
}

/** The worst state that nodes are in. Null if all nodes are running and connected. */
function nodesDown(lab: LabSummary): { headline: string; isAtRest: boolean } | null {
  const worstFirst = ['unreachable', 'gone', 'stopped', 'created', 'paused'] as const;
  const state = worstFirst.find((wanted) => lab.nodes.some((node) => node.state === wanted));
  const names = lab.nodes
    .filter((node) => (state === undefined ? node.cut : node.state === state))
    .map(({ name }) => name);
  if (names.length === 0) return null;
  const headline = words.row.nodeIs[state ?? 'cut'](listed(names), names.length > 1);
  return { headline, isAtRest: state === 'stopped' || state === 'created' };
}
