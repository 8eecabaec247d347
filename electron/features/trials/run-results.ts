import type { ReportedStep } from '../../../shared/model/result-report.ts';
import { resultOfRun, type TrialKind } from '../../../shared/model/result.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { thisProcess } from '../../lib/is-alive.ts';
import type { LiveRun } from '../../core/runs/live-run.ts';
import type { Results, UnfinishedRun } from './results.ts';

/**
 * Keeps how the runs of trials have ended, and their steps. A trial stores its figures itself, as soon as it has them.
 */
export class RunResults {
  #writing: Promise<void> = Promise.resolve();
  /** Their last view can still be on its way when the process is about to end. */
  readonly #followed = new Map<Pick<LiveRun, 'view'>, (view: RunView) => void>();

  constructor(private readonly results: Results) {}

  /** To be called with each run before it starts. */
  follow(run: Pick<LiveRun, 'view' | 'watch'>): void {
    const first = run.view();
    if (first.kind === 'deploy') this.#queue(() => this.results.deployed(first.lab, first.startedAt));
    if (resultOfRun(first) === null) return;
    // It brings back the node of a drill that has ended.
    const isRepair = first.drill?.at != null;
    const process = thisProcess();
    let noted: string | null = null;
    const see = (view: RunView) => {
      const result = resultOfRun(view);
      if (result === null || !this.#followed.has(run)) return;
      const { id, lab, startedAt: at, title, error, endedAt } = view;
      const line = {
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
        this.#queue(() => (isRepair ? this.#addRepair(view, result) : this.#end(view, line)));
      } else if (!isRepair && noted !== result.id) {
        noted = result.id;
        this.#queue(() => this.results.unfinished.add({ ...line, state: 'running' }));
      }
    };
    this.#followed.set(run, see);
    run.watch(see);
  }

  /** Resolves when all runs that have ended are stored. */
  written(): Promise<void> {
    for (const [run, see] of this.#followed) see(run.view());
    return this.#writing;
  }

  async #end(view: RunView, line: Omit<UnfinishedRun, 'state'>): Promise<void> {
    const { results } = this;
    const { of, result } = line;
    const isAnswered = results.list().some(({ id, figures }) => id === result && figures !== null);
    // The report comes first, so that a page which sees the end finds all of it.
    await results.keepReport(of, result, { ...viewsOf(view), steps: stepsOf(view) });
    if (view.state === 'done' && isAnswered) return results.unfinished.remove(line.run);
    const isCancelled = view.state !== 'done' && view.error === undefined;
    const cause = view.state === 'done' ? unanswered(view) : line.cause;
    await results.unfinished.add({ ...line, state: isCancelled ? 'cancelled' : 'failed', cause });
  }

  async #addRepair(view: RunView, { kind, id }: { readonly kind: TrialKind; readonly id: string }): Promise<void> {
    const earlier = (await this.results.report(kind, id))?.steps ?? [];
    await this.results.keepReport(kind, id, { ...viewsOf(view), steps: [...earlier, ...stepsOf(view)] });
  }

  /** A run does not fail because its result cannot be written. */
  #queue(work: () => Promise<void>): void {
    this.#writing = this.#writing.then(work).catch((error: unknown) => this.results.notStored(error));
  }
}

const viewsOf = ({ drill, proof }: RunView) => ({ ...(drill && { drill }), ...(proof && { proof }) });

const unanswered = ({ proof }: RunView): string =>
  proof?.trials.length === 0 ? 'No node could be tried.' : 'Its figures were not stored.';

const stepsOf = ({ steps }: RunView): readonly ReportedStep[] =>
  steps
    .filter(({ startedAt, state }) => startedAt !== null && state !== 'skipped')
    .map(({ title, state, commands }) => ({
      title,
      hasFailed: state === 'failed',
      commands: commands
        .filter((command) => command.startedAt !== null && command.state !== 'skipped')
        .map(({ on, line }) => ({ on, line })),
    }));
