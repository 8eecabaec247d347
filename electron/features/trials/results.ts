import { readdir } from 'node:fs/promises';
import { join, parse } from 'node:path';
import * as v from 'valibot';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { toStoredDrill, type DrillView } from '../../../shared/model/drill.ts';
import {
  toStoredExperiment,
  experimentReport,
  storedExperiment,
  type ExperimentReport,
} from '../../../shared/model/experiment.ts';
import { storedProof, type ProofView, type StoredProof } from '../../../shared/model/proof.ts';
import { resultReport, type ResultReport } from '../../../shared/model/result-report.ts';
import {
  maxResults,
  resultKind,
  resultKinds,
  trialKinds,
  type ResultWithFigures,
  type ResultFigures,
  type ResultEntry,
  type ResultKind,
  type RunStop,
} from '../../../shared/model/result.ts';
import type { StoredWriting } from '../../../shared/model/writing.ts';
import { isOwnerRunning, thisProcess } from '../../lib/process-liveness.ts';
import { truncateUserInput } from '../../core/requests/read-settings.ts';
import { ResultLines, getResultsFilePath } from '../../lib/state/result-lines.ts';
import { StateFile } from '../../lib/state/state-file.ts';

/** A trial's run that has not completed. It is stored when the run begins, since its process can be killed. */
const unfinishedRun = v.object({
  run: v.string(),
  /** The id of the run's result. */
  result: v.string(),
  of: v.picklist(trialKinds),
  lab: v.string(),
  at: v.number(),
  title: v.string(),
  state: v.picklist(['running', 'failed', 'cancelled']),
  cause: v.nullable(v.string()),
  process: v.object({ host: v.string(), pid: v.number(), at: v.number() }),
});
export type UnfinishedRun = v.InferOutput<typeof unfinishedRun>;

/** The time at which a lab was deployed under a name that already had results. `deployed` is that name. */
const deploySchema = v.object({ deployed: v.string(), at: v.number() });

const kinds = resultKind.options;

/** The interval for checking whether the process of a run still exists. */
const livenessPollIntervalMs = 2000;

/**
 * The store behind the Results screen: this user's drills, proofs, experiments, Keep writing sessions and captures.
 *
 * A result has two parts: a line with its figures (the key numbers) in a JSON Lines file that all results share, and a
 * full report in its own file. Both are in the state folder and not in the engine, because results outlive their labs.
 * The lines of recipe tests are read by `recipe-folders/storage/test-results.ts`.
 */
export class Results {
  readonly lines: { readonly [K in ResultKind]: ResultLines<ResultFigures<K>> };
  readonly unfinished: ResultLines<UnfinishedRun>;
  readonly #deploys: ResultLines<v.InferOutput<typeof deploySchema>>;
  readonly #failureListeners = new Set<(cause: string) => void>();

  /** @param stateFolder the absolute path of the state folder */
  constructor(private readonly stateFolder: string) {
    const file = getResultsFilePath(stateFolder);
    const createLinesEntry = <K extends ResultKind>(kind: K) => {
      const { schema, idOf } = resultKinds[kind];
      return [kind, new ResultLines<ResultFigures<K>>(file, { schema, maxCount: maxResults, keyOf: idOf })] as const;
    };
    this.lines = Object.fromEntries(kinds.map(createLinesEntry)) as Results['lines'];
    this.unfinished = new ResultLines(file, { schema: unfinishedRun, maxCount: maxResults, keyOf: ({ run }) => run });
    // Enough for one lab per result of each kind, and per unfinished run.
    const maxDeployCount = maxResults * (kinds.length + 1);
    this.#deploys = new ResultLines(file, {
      schema: deploySchema,
      maxCount: maxDeployCount,
      keyOf: ({ deployed }) => deployed,
    });
  }

  /**
   * Returns the results of all kinds, newest first. It joins the stored figures with the unfinished runs, and adds as
   * `stop` how a run ended early. A run without figures is only listed once it has ended early. A result from before
   * its lab's latest deploy is marked `ofEarlierLab`.
   */
  list(): readonly ResultEntry[] {
    const unfinishedRuns = new Map(this.unfinished.list().map((run) => [run.result, run]));
    // `unfinishedRuns` is keyed by result id. The loop over `storedResults` deletes each run whose result has figures,
    // which leaves the runs that have none.
    const storedResults = kinds.flatMap((kind) => this.#listWithFigures(kind) as readonly ResultWithFigures[]);
    const withFigures = storedResults.map((result) => {
      const stop =
        result.kind === 'writing'
          ? findWritingInterruption(result.figures)
          : findEarlyStop(unfinishedRuns.get(result.id));
      unfinishedRuns.delete(result.id);
      return stop === null ? result : { ...result, stop };
    });
    const withoutFigures = [...unfinishedRuns.values()].flatMap((run) => {
      const stop = findEarlyStop(run);
      return stop === null ? [] : [{ kind: run.of, id: run.result, lab: run.lab, at: run.at, figures: null, stop }];
    });
    const deployTimes = new Map(this.#deploys.list().map(({ deployed, at }) => [deployed, at]));
    return [...withFigures, ...withoutFigures]
      .map((result): ResultEntry =>
        result.at < (deployTimes.get(result.lab) ?? 0) ? { ...result, ofEarlierLab: true } : result,
      )
      .toSorted((a, b) => b.at - a.at);
  }

  /**
   * Calls `onList` with the current list, and again after each change by any process.
   * @returns a function that stops watching
   */
  watch(onList: (results: readonly ResultEntry[]) => void): () => void {
    let lastJson = '';
    let pollTimer: NodeJS.Timeout | undefined;
    const poll = () => {
      clearTimeout(pollTimer);
      // A killed process changes no file, so poll while a result depends on a live process.
      const hasLiveProcess =
        this.unfinished.list().some((run) => findEarlyStop(run) === null) || this.lines.writing.list().some(isWriting);
      if (hasLiveProcess) pollTimer = setTimeout(poll, livenessPollIntervalMs).unref();
      const list = this.list();
      const previousJson = lastJson;
      lastJson = JSON.stringify(list);
      if (lastJson !== previousJson) onList(list);
    };
    const unsubscribers = [...Object.values(this.lines), this.unfinished, this.#deploys].map((lines) =>
      lines.onChange(poll),
    );
    poll();
    return () => {
      clearTimeout(pollTimer);
      for (const stop of unsubscribers) stop();
    };
  }

  /**
   * Reports that a result could not be written, for callers that must not fail because of it. The cause goes to the
   * open windows, or to stderr if there are none.
   */
  reportStoreFailure(error: unknown): void {
    const cause = toWireError(error).message;
    if (this.#failureListeners.size === 0) process.stderr.write(`A result was not stored: ${cause}\n`);
    for (const listener of this.#failureListeners) listener(cause);
  }

  /**
   * Calls `onCause` with null, and then with the cause of each {@link reportStoreFailure}.
   * @returns a function that stops watching
   */
  watchFailures(onCause: (cause: string | null) => void): () => void {
    onCause(null);
    this.#failureListeners.add(onCause);
    return () => this.#failureListeners.delete(onCause);
  }

  /** Adds a result or replaces the one with its id, and removes the oldest ones. @throws Error of the file system */
  async store<K extends ResultKind>(kind: K, figures: ResultFigures<K>, report: ResultReport): Promise<void> {
    // Write the line before the report. Otherwise another process that prunes reports would delete this one as an
    // orphan.
    await this.lines[kind].add(figures);
    await this.storeReport(kind, resultKinds[kind].idOf(figures), report);
  }

  /**
   * Replaces the report of a result that already has a line, and deletes reports without a line.
   * @throws Error of the file system
   */
  async storeReport(kind: ResultKind, id: string, report: ResultReport): Promise<void> {
    await this.#getReportFile(kind, id).write(JSON.stringify(report));
    await removeUnlistedFiles(this.#getReportFolder(kind), () => [
      ...this.#listWithFigures(kind).map((result) => toSafeFileName(result.id)),
      ...this.unfinished.list().map(({ result }) => toSafeFileName(result)),
    ]);
  }

  /** Stores a drill, unless it has no outcome. @throws Error of the file system */
  async storeDrill(drill: DrillView): Promise<void> {
    const figures = toStoredDrill(drill);
    if (figures !== null) await this.store('drill', figures, { drill });
  }

  /** Stores a proof, unless it has no judgement. @throws Error of the file system */
  async storeProof(proof: ProofView, { recipe, at }: Pick<StoredProof, 'recipe' | 'at'>): Promise<void> {
    if (proof.judgement !== null) await this.store('proof', v.parse(storedProof, { ...proof, recipe, at }), { proof });
  }

  /** Stores an experiment, unless it has no verdict. @throws Error of the file system */
  async storeExperiment(report: ExperimentReport): Promise<void> {
    const figures = toStoredExperiment(report);
    if (figures === null) return;
    await this.lines.experiment.add(figures);
    await this.#getExperimentFile(report.id).write(JSON.stringify(report));
    const listIds = () => this.lines.experiment.list().map(({ id }) => id);
    // Only a full list can have dropped a result, whose report is then left over.
    if (listIds().length === maxResults) await removeUnlistedFiles(join(this.stateFolder, 'experiments'), listIds);
  }

  /** Stores the interim or final counts of Keep writing. @throws Error of the file system */
  storeWriting(counts: StoredWriting): Promise<void> {
    return this.lines.writing.add(counts.hasEnded ? counts : { ...counts, process: thisProcess() });
  }

  /**
   * Records that a lab was deployed, so that older results with its name are marked as those of an earlier lab.
   * @throws Error of the file system
   */
  async recordDeploy(lab: string, at: number): Promise<void> {
    if (this.list().some((result) => result.lab === lab)) await this.#deploys.add({ deployed: lab, at });
  }

  /**
   * Reads a result's report. Returns null if the file is damaged, or if an earlier version stored only the figures.
   * @throws Error of the file system
   */
  async report(kind: ResultKind, id: string): Promise<ResultReport | null> {
    const parsed = v.safeParse(resultReport, await this.#getReportFile(kind, id).readJson());
    return parsed.success ? parsed.output : null;
  }

  /** Reads the report of an experiment. @throws LabError 'input/unknown' */
  async experiment(id: string): Promise<ExperimentReport> {
    const stored = v.is(storedExperiment.entries.id, id) ? await this.#getExperimentFile(id).readJson() : undefined;
    const parsed = v.safeParse(experimentReport, stored);
    if (parsed.success) return parsed.output;
    throw new LabError('input/unknown', `There is no report of an experiment "${truncateUserInput(id)}".`, {
      field: 'id',
      fix: `Only the last ${maxResults} are kept.`,
    });
  }

  #listWithFigures<K extends ResultKind>(kind: K) {
    const { idOf } = resultKinds[kind];
    return this.lines[kind]
      .list()
      .map((figures) => ({ kind, id: idOf(figures), lab: figures.lab, at: figures.at, figures }));
  }

  #getReportFolder(kind: ResultKind): string {
    return join(this.stateFolder, 'results', kind);
  }

  #getReportFile(kind: ResultKind, id: string): StateFile {
    return new StateFile(join(this.#getReportFolder(kind), `${toSafeFileName(id)}.json`));
  }

  /** Returns the file of an experiment's report, in the folder that released versions use. */
  #getExperimentFile(id: string): StateFile {
    return new StateFile(join(this.stateFolder, 'experiments', `${id}.json`));
  }
}

/** Turns an id into a file name that cannot escape its folder. */
export const toSafeFileName = (id: string): string => id.replaceAll(/[^\w-]/g, '_');

/** Returns how a run stopped early, or null if it is still running or has completed. */
function findEarlyStop(run: UnfinishedRun | undefined): RunStop | null {
  if (run === undefined || (run.state === 'running' && isOwnerRunning(run.process))) return null;
  return { how: run.state === 'running' ? 'interrupted' : run.state, title: run.title, cause: run.cause };
}

/** Whether a Keep writing session's process is still alive. A session that has ended stores no process. */
const isWriting = ({ process }: StoredWriting): boolean => process !== undefined && isOwnerRunning(process);

const findWritingInterruption = (counts: StoredWriting): RunStop | null =>
  counts.hasEnded || isWriting(counts) ? null : { how: 'interrupted', title: 'Keep writing', cause: null };

/**
 * Deletes the files with this extension that are not listed.
 * @param listNamesToKeep returns names without their extension. It is called after the folder was read: a line is
 *   written before its file, so a concurrently added file is always listed
 */
export async function removeUnlistedFiles(
  folder: string,
  listNamesToKeep: () => readonly string[],
  extension = '.json',
): Promise<void> {
  const files = (await readdir(folder)).filter((file) => file.endsWith(extension));
  const names = new Set(listNamesToKeep());
  for (const file of files) if (!names.has(parse(file).name)) await new StateFile(join(folder, file)).remove();
}
