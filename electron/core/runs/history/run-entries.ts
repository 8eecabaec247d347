import type { HistoryEntry, HistoryRow, HistoryState } from '../../../../shared/model/history.ts';
import {
  publicKind,
  type CommandView,
  type RunState,
  type RunView,
  type StepView,
} from '../../../../shared/model/run.ts';
import { stepOfSnapshot } from '../../../../shared/model/snapshot.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { Step } from '../../steps/step.ts';
import type { LiveRun } from '../live-run.ts';
import type { History } from './history.ts';
import { repairKey } from '../../../../shared/verdict/remedy.ts';

/** Steps whose lines describe one piece of work, which has only one duration. */
const timedAsOne: readonly Step['kind'][] = ['work', 'copy'];

const states: Readonly<Record<RunState, HistoryState>> = {
  running: 'running',
  undoing: 'running',
  done: 'done',
  failed: 'failed',
  kept: 'failed',
  undone: 'undone',
  cancelled: 'cancelled',
};

/** Keeps a run in the history of its lab, and removes that history if the run leaves no lab. */
export function keepRun(history: History, engine: Pick<Engine, 'list'>, run: LiveRun): void {
  if (run.kind === 'take-snapshot' && stepOfSnapshot(run.view().snapshot ?? '') !== null) return;
  const isGone = async () => {
    // If the engine does not say, the lab may still exist.
    const found = await engine.list(run.lab).catch(() => null);
    return found !== null && found.nodes.length + found.networks.length + found.missing.length === 0;
  };
  let hasFailed = false;
  run.watch((view) => {
    if (view.kind === 'destroy' && view.state === 'done') return history.forget(view.lab, () => Promise.resolve(true));
    const together = run.record.steps.filter(({ step }) => timedAsOne.includes(step.kind)).map(({ step }) => step.id);
    // A refusal has tried nothing. An undo clears the error, but the repair has still failed.
    if (view.state !== 'undoing' && view.state !== 'undone')
      hasFailed = view.error !== undefined && !view.error.code.startsWith('input/');
    const repair = hasFailed && run.asRemedy !== undefined ? { failedRepair: repairKey(run.asRemedy) } : {};
    history.keep(view.lab, { ...entryOf(view, together), ...repair });
    if (view.state === 'undone') history.forget(view.lab, isGone);
  });
}

function entryOf(view: RunView, together: readonly string[]): HistoryEntry {
  const { id, kind, title, state, startedAt, endedAt, error, steps } = view;
  const rows = steps.flatMap((step) => rowsOf(step, together.includes(step.id)));
  const why = error === undefined ? {} : { error: error.message };
  const sorted = rows.toSorted((a, b) => a.startedAt - b.startedAt);
  return { id, kind: publicKind(kind), title, state: states[state], startedAt, endedAt, ...why, rows: sorted };
}

function rowsOf({ commands }: StepView, isOne: boolean): readonly HistoryRow[] {
  const rows = commands.flatMap(rowOf);
  const [first] = rows;
  if (!isOne || first === undefined) return rows;
  const { state } = rows.find((row) => row.state !== 'done') ?? first;
  const ends = rows.map(({ endedAt }) => endedAt).filter((at) => at !== null);
  const endedAt = ends.length < rows.length ? null : Math.max(...ends);
  return [{ ...first, lines: rows.flatMap(({ lines }) => lines), state, endedAt }];
}

/** None for a command that never began. */
function rowOf({ on, line, state, startedAt, endedAt }: CommandView): readonly HistoryRow[] {
  if (startedAt === null || state === 'todo' || state === 'skipped') return [];
  return [{ on, lines: [line], state, startedAt, endedAt }];
}
