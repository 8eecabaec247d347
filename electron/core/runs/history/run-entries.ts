import type {
  HistoryAct,
  HistoryEntry,
  HistoryRow,
  HistoryState,
  PowerChange,
} from '../../../../shared/model/history.ts';
import {
  toPublicRunKind,
  type CommandView,
  type RunState,
  type RunView,
  type StepView,
} from '../../../../shared/model/run.ts';
import { parseSnapshotStep } from '../../../../shared/model/snapshot.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { Step } from '../../steps/step.ts';
import type { LiveRun } from '../live-run.ts';
import type { CommandHistory } from './history.ts';
import { getRemedyKey } from '../../../../shared/verdict/remedy.ts';

/**
 * The kinds of step that become one row of the history, rather than one row per command. `work` runs a function in the
 * backend, and `copy` copies files between nodes. Each is a single operation, and its commands only show what a user
 * would type instead.
 */
const singleRowKinds: readonly Step['kind'][] = ['work', 'copy'];

const historyStates: Readonly<Record<RunState, HistoryState>> = {
  running: 'running',
  undoing: 'running',
  done: 'done',
  failed: 'failed',
  kept: 'failed',
  undone: 'undone',
  cancelled: 'cancelled',
};

/**
 * Records a run in the command history of its lab as it progresses. It also removes that history if the run leaves no
 * lab: after a destroy, and after an undo that has removed everything, such as that of a deploy.
 */
export function recordRunInHistory(history: CommandHistory, engine: Pick<Engine, 'list'>, run: LiveRun): void {
  // Do not record the snapshots that a walkthrough takes automatically for its steps.
  if (run.kind === 'take-snapshot' && parseSnapshotStep(run.view().snapshot ?? '') !== null) return;
  const isLabGone = async () => {
    // If the engine does not respond, assume that the lab still exists.
    const found = await engine.list(run.lab).catch(() => null);
    const hasEngineResponded = found !== null && found.listingErrors.length === 0;
    return hasEngineResponded && found.nodes.length + found.networks.length === 0;
  };
  let hasFailed = false;
  run.watch((view) => {
    // After a destroy, the lab is gone for certain, so the engine need not be asked.
    if (view.kind === 'destroy' && view.state === 'done')
      return history.removeIfLabGone(view.lab, () => Promise.resolve(true));
    const singleRowStepIds = run.record.steps
      .filter(({ step }) => singleRowKinds.includes(step.kind))
      .map(({ step }) => step.id);
    // An undo clears the run's error, so `hasFailed` keeps its value from before the undo. An 'input/*' error is a
    // refusal, not a failed attempt.
    if (view.state !== 'undoing' && view.state !== 'undone')
      hasFailed = view.error !== undefined && !view.error.code.startsWith('input/');
    // `equivalentRemedy` is this run in the form in which a warning would advise it. If the run has failed, the entry
    // names that remedy, so that the lab's warnings stop advising it for a while.
    const failedRepairField =
      hasFailed && run.equivalentRemedy !== undefined ? { failedRepair: getRemedyKey(run.equivalentRemedy) } : {};
    const powerChanges = listPowerChanges(run);
    const act = findAct(run);
    history.store(view.lab, {
      ...toHistoryEntry(view, singleRowStepIds),
      ...failedRepairField,
      ...(act && { act }),
      powerChanges,
    });
    if (view.state === 'undone') history.removeIfLabGone(view.lab, isLabGone);
  });
}

function findAct({ act, equivalentRemedy: remedy }: LiveRun): HistoryAct | undefined {
  if (remedy === undefined) return act;
  return { verb: 'other', nodes: 'node' in remedy && remedy.node !== undefined ? [remedy.node] : [] };
}

const listPowerChanges = ({ record }: LiveRun): PowerChange[] =>
  record.steps
    .flatMap(({ commands }) => commands)
    .flatMap(({ state, powerChange }) => (state === 'done' && powerChange !== undefined ? [powerChange] : []));

function toHistoryEntry(view: RunView, singleRowStepIds: readonly string[]): HistoryEntry {
  const { id, kind, title, state, startedAt, endedAt, error, steps } = view;
  const rows = steps.flatMap((step) => toStepRows(step, singleRowStepIds.includes(step.id)));
  const errorField = error === undefined ? {} : { error: error.message };
  const sortedRows = rows.toSorted((a, b) => a.startedAt - b.startedAt);
  return {
    id,
    kind: toPublicRunKind(kind),
    title,
    state: historyStates[state],
    startedAt,
    endedAt,
    ...errorField,
    rows: sortedRows,
  };
}

/**
 * Converts the commands of a step to history rows. With `isSingleRow`, merges them into one row, which has the state of
 * the first command that is not done, and ends when the last command has ended.
 */
function toStepRows({ commands }: StepView, isSingleRow: boolean): readonly HistoryRow[] {
  const rows = commands.flatMap(toCommandRows);
  const [first] = rows;
  if (!isSingleRow || first === undefined) return rows;
  const { state } = rows.find((row) => row.state !== 'done') ?? first;
  const endTimes = rows.map(({ endedAt }) => endedAt).filter((at) => at !== null);
  const haveAllEnded = endTimes.length === rows.length;
  const endedAt = haveAllEnded ? Math.max(...endTimes) : null;
  return [{ ...first, lines: rows.flatMap(({ lines }) => lines), state, endedAt }];
}

/** Converts a command to a history row. Returns none for a command that never started. */
function toCommandRows({ on, line, state, startedAt, endedAt }: CommandView): readonly HistoryRow[] {
  if (startedAt === null || state === 'todo' || state === 'skipped') return [];
  return [{ on, lines: [line], state, startedAt, endedAt }];
}
