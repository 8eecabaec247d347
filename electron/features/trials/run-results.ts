import type { ReportedStep } from '../../../shared/model/result-report.ts';
import { getRunResultRef, type TrialKind } from '../../../shared/model/result.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { thisProcess } from '../../lib/process-liveness.ts';
import type { LiveRun } from '../../core/runs/live-run.ts';
import type { Results, UnfinishedRun } from './results.ts';

/**
 * Records in {@link Results} how the run of each trial ended, and which steps it executed.
 * - When a run starts, it gets an entry in the `unfinishedRuns` list, in case its process is killed.
 * - When it ends, its report is stored. The entry is removed, or gets the reason why the run did not complete.
 *
 * The trial itself stores its *figures*, the key numbers of its result.
 */
export class RunResults {
  #pendingWrites: Promise<void> = Promise.resolve();
  /**
   * The watched runs and their listeners. {@link flush} reads their views directly, since the last update may not have
   * been delivered when the process is about to exit.
   */
  readonly #listenerByRun = new Map<Pick<LiveRun, 'view'>, (view: RunView) => void>();

  constructor(private readonly results: Results) {}

  /** Starts watching a run. Call it for every run before the run starts. Of a deploy, only the time is recorded. */
  follow(run: Pick<LiveRun, 'view' | 'watch'>): void {
    const initialView = run.view();
    if (initialView.kind === 'deploy')
      this.#enqueueWrite(() => this.results.recordDeploy(initialView.lab, initialView.startedAt));
    const hasResult = getRunResultRef(initialView) !== null;
    if (!hasResult) return;
    // A drill can leave its node broken, and a later run can repair it. Such a run carries the drill's view, so it is
    // recognised by already having the time of the fault (`at`) when it starts.
    const isRepair = initialView.drill?.at != null;
    const process = thisProcess();
    let listedResultId: string | null = null;
    const onView = (view: RunView) => {
      const resultRef = getRunResultRef(view);
      if (resultRef === null || !this.#listenerByRun.has(run)) return;
      const unfinishedEntry = buildUnfinishedEntry(view, resultRef, process);
      if (view.endedAt !== null) {
        this.#listenerByRun.delete(run);
        this.#enqueueWrite(() =>
          isRepair ? this.#addRepair(view, resultRef) : this.#recordEnd(view, unfinishedEntry),
        );
      } else if (!isRepair && listedResultId !== resultRef.id) {
        // List the run as unfinished, and again when its result id changes: a drill or proof uses the run's id until it
        // has the timestamp from which its own id is built.
        listedResultId = resultRef.id;
        this.#enqueueWrite(() => this.results.unfinishedRuns.add({ ...unfinishedEntry, state: 'running' }));
      }
    };
    this.#listenerByRun.set(run, onView);
    run.watch(onView);
  }

  /** Resolves when all runs that have ended are stored. */
  flush(): Promise<void> {
    for (const [run, onView] of this.#listenerByRun) onView(run.view());
    return this.#pendingWrites;
  }

  async #recordEnd(view: RunView, unfinishedEntry: Omit<UnfinishedRun, 'state'>): Promise<void> {
    const { results } = this;
    const { of: kind, result: resultId } = unfinishedEntry;
    const hasFigures = results.list().some(({ id, figures }) => id === resultId && figures !== null);
    // Store the report first, so that a window that sees the run end can read the whole report.
    await results.storeReport(kind, resultId, { ...pickDrillAndProof(view), steps: listExecutedSteps(view) });
    // A complete run with figures needs no entry. Every other run stays listed, with the reason why it did not
    // complete.
    if (view.state === 'done' && hasFigures) return results.unfinishedRuns.remove(unfinishedEntry.run);
    const isCancelled = view.state !== 'done' && view.error === undefined;
    const cause = view.state === 'done' ? describeMissingFigures(view) : unfinishedEntry.cause;
    await results.unfinishedRuns.add({ ...unfinishedEntry, state: isCancelled ? 'cancelled' : 'failed', cause });
  }

  /** Appends the steps of a later repair run to the report of its drill. */
  async #addRepair(view: RunView, { kind, id }: ResultRef): Promise<void> {
    const drillSteps = (await this.results.readReport(kind, id))?.steps ?? [];
    await this.results.storeReport(kind, id, {
      ...pickDrillAndProof(view),
      steps: [...drillSteps, ...listExecutedSteps(view)],
    });
  }

  /** Queues a write behind the earlier ones. A failure is reported, but does not fail the run. */
  #enqueueWrite(work: () => Promise<void>): void {
    this.#pendingWrites = this.#pendingWrites
      .then(work)
      .catch((error: unknown) => this.results.reportStoreFailure(error));
  }
}

/** Identifies the stored result of a drill, proof or experiment. */
interface ResultRef {
  readonly kind: TrialKind;
  readonly id: string;
}

/** @param process the process that executes the run */
function buildUnfinishedEntry(
  { id, lab, startedAt, title, error }: RunView,
  resultRef: ResultRef,
  process: ReturnType<typeof thisProcess>,
): Omit<UnfinishedRun, 'state'> {
  return {
    run: id,
    result: resultRef.id,
    of: resultRef.kind,
    lab,
    at: startedAt,
    title,
    cause: error?.message ?? null,
    process,
  };
}

const pickDrillAndProof = ({ drill, proof }: RunView) => ({ ...(drill && { drill }), ...(proof && { proof }) });

const describeMissingFigures = ({ proof }: RunView): string =>
  proof?.trials.length === 0 ? 'No node could be tried.' : 'Its figures were not stored.';

const listExecutedSteps = ({ steps }: RunView): readonly ReportedStep[] =>
  steps
    .filter(({ startedAt, state }) => startedAt !== null && state !== 'skipped')
    .map(({ title, state, commands }) => ({
      title,
      hasFailed: state === 'failed',
      commands: commands
        .filter((command) => command.startedAt !== null && command.state !== 'skipped')
        .map(({ on, line }) => ({ on, line })),
    }));
