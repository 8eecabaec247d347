import type { ReportedStep } from '../../../shared/model/result-report.ts';
import { getRunResultRef, type TrialKind } from '../../../shared/model/result.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { thisProcess } from '../../lib/process-liveness.ts';
import type { LiveRun } from '../../core/runs/live-run.ts';
import type { Results, UnfinishedRun } from './results.ts';

/**
 * Records in {@link Results} how each trial's run ended and which steps it executed. A run is entered in the
 * `unfinished` list when it starts, in case its process is killed. When it ends, its report is stored, and the entry is
 * removed or gets the reason why the run did not complete. The figures (the key numbers of a result) are not stored
 * here: a trial stores them itself, as soon as it has them.
 */
export class RunResults {
  #pendingWrites: Promise<void> = Promise.resolve();
  /**
   * The watched runs and their listeners. {@link flush} reads their views directly, since the last update may not have
   * been delivered when the process is about to exit.
   */
  readonly #followed = new Map<Pick<LiveRun, 'view'>, (view: RunView) => void>();

  constructor(private readonly results: Results) {}

  /** Starts watching a run. Call it for every run before the run starts. */
  follow(run: Pick<LiveRun, 'view' | 'watch'>): void {
    const initialView = run.view();
    if (initialView.kind === 'deploy')
      this.#queue(() => this.results.recordDeploy(initialView.lab, initialView.startedAt));
    const hasResult = getRunResultRef(initialView) !== null;
    if (!hasResult) return;
    // If the drill has already taken place when the run starts, the run only repairs the node that the drill left
    // broken.
    const isRepair = initialView.drill?.at != null;
    const process = thisProcess();
    let recordedResultId: string | null = null;
    const onView = (view: RunView) => {
      const result = getRunResultRef(view);
      if (result === null || !this.#followed.has(run)) return;
      const { id, lab, startedAt: at, title, error, endedAt } = view;
      const runEntry = {
        run: id,
        result: result.id,
        of: result.kind,
        lab,
        at,
        title,
        cause: error?.message ?? null,
        process,
      };
      if (endedAt !== null) {
        this.#followed.delete(run);
        this.#queue(() => (isRepair ? this.#addRepair(view, result) : this.#recordEnd(view, runEntry)));
      } else if (!isRepair && recordedResultId !== result.id) {
        recordedResultId = result.id;
        this.#queue(() => this.results.unfinished.add({ ...runEntry, state: 'running' }));
      }
    };
    this.#followed.set(run, onView);
    run.watch(onView);
  }

  /** Resolves when all runs that have ended are stored. */
  flush(): Promise<void> {
    for (const [run, onView] of this.#followed) onView(run.view());
    return this.#pendingWrites;
  }

  async #recordEnd(view: RunView, runEntry: Omit<UnfinishedRun, 'state'>): Promise<void> {
    const { results } = this;
    const { of: kind, result: resultId } = runEntry;
    const hasFigures = results.list().some(({ id, figures }) => id === resultId && figures !== null);
    // Store the report first, so that a window that sees the run end can read the whole report.
    await results.storeReport(kind, resultId, { ...pickTrialViews(view), steps: listExecutedSteps(view) });
    // A complete run with figures needs no entry. Every other run stays listed, with the reason why it did not
    // complete.
    if (view.state === 'done' && hasFigures) return results.unfinished.remove(runEntry.run);
    const isCancelled = view.state !== 'done' && view.error === undefined;
    const cause = view.state === 'done' ? describeMissingFigures(view) : runEntry.cause;
    await results.unfinished.add({ ...runEntry, state: isCancelled ? 'cancelled' : 'failed', cause });
  }

  /** Appends the steps of a later repair run to the report of its drill. */
  async #addRepair(view: RunView, { kind, id }: { readonly kind: TrialKind; readonly id: string }): Promise<void> {
    const drillSteps = (await this.results.report(kind, id))?.steps ?? [];
    await this.results.storeReport(kind, id, {
      ...pickTrialViews(view),
      steps: [...drillSteps, ...listExecutedSteps(view)],
    });
  }

  /** Queues a write behind the earlier ones. A failure is reported, but does not fail the run. */
  #queue(work: () => Promise<void>): void {
    this.#pendingWrites = this.#pendingWrites
      .then(work)
      .catch((error: unknown) => this.results.reportStoreFailure(error));
  }
}

const pickTrialViews = ({ drill, proof }: RunView) => ({ ...(drill && { drill }), ...(proof && { proof }) });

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
