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
  resultKindSchema,
  resultKinds,
  trialKinds,
  type ResultWithFigures,
  type ResultFigures,
  type ResultEntry,
  type ResultKind,
  type RunEarlyEnd,
} from '../../../shared/model/result.ts';
import type { StoredWriting } from '../../../shared/model/writing.ts';
import { isOwnerRunning, thisProcess } from '../../lib/process-liveness.ts';
import { truncateUserInput } from '../../core/requests/read-settings.ts';
import { ResultLines, getResultsFilePath } from '../../lib/state/result-lines.ts';
import { StateFile } from '../../lib/state/state-file.ts';

/**
 * The schema of a trial's run that has not completed. The run is stored when it begins, since its process can be
 * killed.
 */
const unfinishedRunSchema = v.object({
  /** The id of the run. */
  run: v.string(),
  /** The id of the run's result. */
  result: v.string(),
  /** The kind of trial. */
  of: v.picklist(trialKinds),
  lab: v.string(),
  at: v.number(),
  title: v.string(),
  state: v.picklist(['running', 'failed', 'cancelled']),
  cause: v.nullable(v.string()),
  process: v.object({ host: v.string(), pid: v.number(), at: v.number() }),
});
export type UnfinishedRun = v.InferOutput<typeof unfinishedRunSchema>;

/** The schema of a record that a lab was deployed under a name that already had results. */
const deploySchema = v.object({
  /** The lab's name. */
  deployed: v.string(),
  at: v.number(),
});

const allKinds = resultKindSchema.options;

/** The interval for checking whether the process of a run still exists. */
const livenessPollIntervalMs = 2000;

/**
 * The store behind the Results screen: this user's drills, proofs, experiments, Keep writing sessions and captures.
 * Everything is in the state folder and not in the engine, because results outlive their labs.
 * A result has two parts. Its *figures* are one line in a JSON Lines file that all results share. Its full *report* has
 * a file of its own. The shared file also records the runs that have not completed, and when labs were deployed. Each
 * `ResultLines` gives access to one kind of line in it.
 */
export class Results {
  readonly figuresByKind: { readonly [K in ResultKind]: ResultLines<ResultFigures<K>> };
  readonly unfinishedRuns: ResultLines<UnfinishedRun>;
  readonly #deploys: ResultLines<v.InferOutput<typeof deploySchema>>;
  readonly #failureListeners = new Set<(cause: string) => void>();

  /** @param stateFolder the absolute path of the state folder */
  constructor(private readonly stateFolder: string) {
    const file = getResultsFilePath(stateFolder);
    const createFiguresEntry = <K extends ResultKind>(kind: K) => {
      const { schema, buildId } = resultKinds[kind];
      return [kind, new ResultLines<ResultFigures<K>>(file, { schema, maxCount: maxResults, keyOf: buildId })] as const;
    };
    this.figuresByKind = Object.fromEntries(allKinds.map(createFiguresEntry)) as Results['figuresByKind'];
    this.unfinishedRuns = new ResultLines(file, {
      schema: unfinishedRunSchema,
      maxCount: maxResults,
      keyOf: ({ run }) => run,
    });
    // Enough even if every result and every unfinished run belongs to a different lab.
    const maxDeployCount = maxResults * (allKinds.length + 1);
    this.#deploys = new ResultLines(file, {
      schema: deploySchema,
      maxCount: maxDeployCount,
      keyOf: ({ deployed }) => deployed,
    });
  }

  /**
   * Returns the results of all kinds, newest first. A result whose run ended early has a `stop`, which says how. A run
   * that ended early without any figures is listed too. A result from before its lab's latest deploy is marked
   * `ofEarlierLab`.
   */
  list(): readonly ResultEntry[] {
    // Each result takes its unfinished run, if it has one, out of this map. The runs that remain have no figures.
    const runsByResultId = new Map(this.unfinishedRuns.list().map((run) => [run.result, run]));
    const storedResults = allKinds.flatMap((kind) => this.#listWithFigures(kind) as readonly ResultWithFigures[]);
    const withFigures: ResultEntry[] = [];
    for (const result of storedResults) {
      withFigures.push(withEarlyStop(result, runsByResultId.get(result.id)));
      runsByResultId.delete(result.id);
    }
    const withoutFigures = [...runsByResultId.values()].flatMap((run) => toEntryWithoutFigures(run) ?? []);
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
      // A killed process changes no file, so poll for as long as any run or session is in progress.
      const hasLiveProcess =
        this.unfinishedRuns.list().some((run) => findEarlyStop(run) === null) ||
        this.figuresByKind.writing.list().some(isSessionAlive);
      if (hasLiveProcess) pollTimer = setTimeout(poll, livenessPollIntervalMs).unref();
      const results = this.list();
      const previousJson = lastJson;
      lastJson = JSON.stringify(results);
      if (lastJson !== previousJson) onList(results);
    };
    const unsubscribers = [...Object.values(this.figuresByKind), this.unfinishedRuns, this.#deploys].map((store) =>
      store.onChange(poll),
    );
    poll();
    return () => {
      clearTimeout(pollTimer);
      for (const unsubscribe of unsubscribers) unsubscribe();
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
    // Write the figures before the report. Otherwise another process that prunes reports would delete this one as an
    // orphan.
    await this.figuresByKind[kind].add(figures);
    await this.storeReport(kind, resultKinds[kind].buildId(figures), report);
  }

  /**
   * Replaces the report of a result that already has its figures, and deletes reports that belong to no result.
   * @throws Error of the file system
   */
  async storeReport(kind: ResultKind, id: string, report: ResultReport): Promise<void> {
    await this.#getReportFile(kind, id).write(JSON.stringify(report));
    await removeUnlistedFiles(this.#getReportFolder(kind), () => [
      ...this.#listWithFigures(kind).map((result) => toSafeFileName(result.id)),
      ...this.unfinishedRuns.list().map(({ result }) => toSafeFileName(result)),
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

  /**
   * Stores an experiment, unless it has no verdict. It does not use `store`, because its report has a format and a
   * folder (`experiments/`) of its own, which released versions also use.
   * @throws Error of the file system
   */
  async storeExperiment(report: ExperimentReport): Promise<void> {
    const figures = toStoredExperiment(report);
    if (figures === null) return;
    await this.figuresByKind.experiment.add(figures);
    await this.#getExperimentFile(report.id).write(JSON.stringify(report));
    const listIds = () => this.figuresByKind.experiment.list().map(({ id }) => id);
    // Old results are only dropped from a full list, so only then can there be orphaned reports.
    if (listIds().length === maxResults) await removeUnlistedFiles(join(this.stateFolder, 'experiments'), listIds);
  }

  /** Stores the interim or final counts of Keep writing. @throws Error of the file system */
  storeWriting(counts: StoredWriting): Promise<void> {
    return this.figuresByKind.writing.add(counts.hasEnded ? counts : { ...counts, process: thisProcess() });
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
  async readReport(kind: ResultKind, id: string): Promise<ResultReport | null> {
    const parsed = v.safeParse(resultReport, await this.#getReportFile(kind, id).readJson());
    return parsed.success ? parsed.output : null;
  }

  /** Reads the report of an experiment. @throws LabError 'input/unknown' */
  async readExperimentReport(id: string): Promise<ExperimentReport> {
    const stored = v.is(storedExperiment.entries.id, id) ? await this.#getExperimentFile(id).readJson() : undefined;
    const parsed = v.safeParse(experimentReport, stored);
    if (parsed.success) return parsed.output;
    throw new LabError('input/unknown', `There is no report of an experiment "${truncateUserInput(id)}".`, {
      field: 'id',
      fix: `Only the last ${maxResults} are kept.`,
    });
  }

  #listWithFigures<K extends ResultKind>(kind: K) {
    const { buildId } = resultKinds[kind];
    return this.figuresByKind[kind]
      .list()
      .map((figures) => ({ kind, id: buildId(figures), lab: figures.lab, at: figures.at, figures }));
  }

  #getReportFolder(kind: ResultKind): string {
    return join(this.stateFolder, 'results', kind);
  }

  #getReportFile(kind: ResultKind, id: string): StateFile {
    return new StateFile(join(this.#getReportFolder(kind), `${toSafeFileName(id)}.json`));
  }

  #getExperimentFile(id: string): StateFile {
    return new StateFile(join(this.stateFolder, 'experiments', `${id}.json`));
  }
}

/** Turns an id into a file name that cannot escape its folder. */
export const toSafeFileName = (id: string): string => id.replaceAll(/[^\w-]/g, '_');

/** Returns how a run stopped early, or null if it is still running or has completed. */
function findEarlyStop(run: UnfinishedRun | undefined): RunEarlyEnd | null {
  if (run === undefined || (run.state === 'running' && isOwnerRunning(run.process))) return null;
  return { how: run.state === 'running' ? 'interrupted' : run.state, title: run.title, cause: run.cause };
}

/** Whether a Keep writing session's process is still alive. A session that has ended stores no process. */
const isSessionAlive = ({ process: writingProcess }: StoredWriting): boolean =>
  writingProcess !== undefined && isOwnerRunning(writingProcess);

/** Adds a `stop` to a result that ended early. Keep writing is not a run, so its own figures tell whether it did. */
function withEarlyStop(result: ResultWithFigures, run: UnfinishedRun | undefined): ResultEntry {
  const earlyStop = result.kind === 'writing' ? findWritingInterruption(result.figures) : findEarlyStop(run);
  return earlyStop === null ? result : { ...result, stop: earlyStop };
}

/** Returns the entry for a run that has stored no figures, or null while the run is still going. */
function toEntryWithoutFigures(run: UnfinishedRun): ResultEntry | null {
  const earlyStop = findEarlyStop(run);
  if (earlyStop === null) return null;
  return { kind: run.of, id: run.result, lab: run.lab, at: run.at, figures: null, stop: earlyStop };
}

const findWritingInterruption = (counts: StoredWriting): RunEarlyEnd | null =>
  counts.hasEnded || isSessionAlive(counts) ? null : { how: 'interrupted', title: 'Keep writing', cause: null };

/**
 * Deletes the files with this extension that are not listed.
 * @param listNamesToKeep returns names without their extension. It is called after the folder was read. A name is
 *   listed before its file is written, so a file that is added concurrently is never deleted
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
