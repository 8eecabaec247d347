import { readdir } from 'node:fs/promises';
import { join, parse } from 'node:path';
import * as v from 'valibot';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { storedResult, type DrillView } from '../../../shared/model/drill.ts';
import {
  experimentFigures,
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
  type Answered,
  type Figures,
  type Result,
  type ResultKind,
  type Stop,
} from '../../../shared/model/result.ts';
import type { StoredWriting } from '../../../shared/model/writing.ts';
import { isRunning, thisProcess } from '../../lib/is-alive.ts';
import { shorten } from '../../core/requests/read-settings.ts';
import { ResultLines, resultsFile } from '../../lib/state/result-lines.ts';
import { StateFile } from '../../lib/state/state-file.ts';

/** A run that has not reached its end. It is noted when it begins, since its process can be killed. */
const unfinishedRun = v.object({
  run: v.string(),
  /** The id of its result. */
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

/** When a lab was deployed whose name already had results. */
const deploy = v.object({ deployed: v.string(), at: v.number() });

const kinds = resultKind.options;

/** Milliseconds between two looks at whether the process of a run still exists. */
const aliveInterval = 2000;

/**
 * This user's results: a line for each in one file, and its report in a file of its own. They are not stored in the
 * engine, because they outlive their labs. The lines of recipe tests are read by
 * `recipe-folders/storage/test-results.ts`, since the card of a recipe shows them.
 */
export class Results {
  readonly lines: { readonly [K in ResultKind]: ResultLines<Figures<K>> };
  readonly unfinished: ResultLines<UnfinishedRun>;
  readonly #deploys: ResultLines<v.InferOutput<typeof deploy>>;
  readonly #failureListeners = new Set<(cause: string) => void>();

  /** @param state the state folder, absolute */
  constructor(private readonly state: string) {
    const file = resultsFile(state);
    const linesOf = <K extends ResultKind>(kind: K) => {
      const { schema, idOf } = resultKinds[kind];
      return [kind, new ResultLines<Figures<K>>(file, { schema, most: maxResults, keyOf: idOf })] as const;
    };
    this.lines = Object.fromEntries(kinds.map(linesOf)) as Results['lines'];
    this.unfinished = new ResultLines(file, { schema: unfinishedRun, most: maxResults, keyOf: ({ run }) => run });
    const most = maxResults * (kinds.length + 1);
    this.#deploys = new ResultLines(file, { schema: deploy, most, keyOf: ({ deployed }) => deployed });
  }

  /** Of all kinds, newest first. Those of runs that still go on are only listed once they have an answer. */
  list(): readonly Result[] {
    const runs = new Map(this.unfinished.list().map((run) => [run.result, run]));
    const answered = kinds
      .flatMap((kind) => this.#answered(kind) as readonly Answered[])
      .map((result) => {
        const stop = result.kind === 'writing' ? stopOfWriting(result.figures) : stopOf(runs.get(result.id));
        runs.delete(result.id);
        return stop === null ? result : { ...result, stop };
      });
    const others = [...runs.values()].flatMap((run) => {
      const stop = stopOf(run);
      return stop === null ? [] : [{ kind: run.of, id: run.result, lab: run.lab, at: run.at, figures: null, stop }];
    });
    const deploys = new Map(this.#deploys.list().map(({ deployed, at }) => [deployed, at]));
    return [...answered, ...others]
      .map((result): Result =>
        result.at < (deploys.get(result.lab) ?? 0) ? { ...result, ofEarlierLab: true } : result,
      )
      .toSorted((a, b) => b.at - a.at);
  }

  /** Passes on the list now and after each change by any process. @returns a function that stops it */
  watch(onList: (results: readonly Result[]) => void): () => void {
    let last = '';
    let again: NodeJS.Timeout | undefined;
    const look = () => {
      clearTimeout(again);
      const isAwaited =
        this.unfinished.list().some((run) => stopOf(run) === null) || this.lines.writing.list().some(isWriting);
      if (isAwaited) again = setTimeout(look, aliveInterval).unref();
      const [list, before] = [this.list(), last];
      last = JSON.stringify(list);
      if (last !== before) onList(list);
    };
    const stops = [...Object.values(this.lines), this.unfinished, this.#deploys].map((lines) => lines.onChange(look));
    look();
    return () => {
      clearTimeout(again);
      for (const stop of stops) stop();
    };
  }

  /**
   * For work that must not fail because its result cannot be written. It tells the pages, or without one the error
   * output.
   */
  notStored(error: unknown): void {
    const cause = toWireError(error).message;
    if (this.#failureListeners.size === 0) process.stderr.write(`A result was not stored: ${cause}\n`);
    for (const listener of this.#failureListeners) listener(cause);
  }

  /** Passes on null, and then the cause of each {@link notStored}. @returns a function that stops it */
  watchFailures(onCause: (cause: string | null) => void): () => void {
    onCause(null);
    this.#failureListeners.add(onCause);
    return () => this.#failureListeners.delete(onCause);
  }

  /** Adds a result or replaces the one with its id, and removes the oldest ones. @throws Error of the file system */
  async keep<K extends ResultKind>(kind: K, figures: Figures<K>, report: ResultReport): Promise<void> {
    // The line comes first: another process that removes old reports meanwhile would take this one for old.
    await this.lines[kind].add(figures);
    await this.keepReport(kind, resultKinds[kind].idOf(figures), report);
  }

  /** Replaces the report of a result that has a line. @throws Error of the file system */
  async keepReport(kind: ResultKind, id: string, report: ResultReport): Promise<void> {
    await this.#reportOf(kind, id).write(JSON.stringify(report));
    await removeOthers(this.#folderOf(kind), () => [
      ...this.#answered(kind).map((result) => fileName(result.id)),
      ...this.unfinished.list().map(({ result }) => fileName(result)),
    ]);
  }

  /** One without an outcome is not kept. @throws Error of the file system */
  async keepDrill(drill: DrillView): Promise<void> {
    const figures = storedResult(drill);
    if (figures !== null) await this.keep('drill', figures, { drill });
  }

  /** One without a judgement is not kept. @throws Error of the file system */
  async keepProof(proof: ProofView, { recipe, at }: Pick<StoredProof, 'recipe' | 'at'>): Promise<void> {
    if (proof.judgement !== null) await this.keep('proof', v.parse(storedProof, { ...proof, recipe, at }), { proof });
  }

  /** One without a verdict is not kept. @throws Error of the file system */
  async keepExperiment(report: ExperimentReport): Promise<void> {
    const figures = experimentFigures(report);
    if (figures === null) return;
    await this.lines.experiment.add(figures);
    await this.#experimentOf(report.id).write(JSON.stringify(report));
    const listed = () => this.lines.experiment.list().map(({ id }) => id);
    if (listed().length === maxResults) await removeOthers(join(this.state, 'experiments'), listed);
  }

  /** The counts so far, or the final ones. @throws Error of the file system */
  keepWriting(counts: StoredWriting): Promise<void> {
    return this.lines.writing.add(counts.hasEnded ? counts : { ...counts, process: thisProcess() });
  }

  /** Tells the results of a new lab from those of an earlier one with its name. @throws Error of the file system */
  async deployed(lab: string, at: number): Promise<void> {
    if (this.list().some((result) => result.lab === lab)) await this.#deploys.add({ deployed: lab, at });
  }

  /**
   * Null if there is none: an earlier version has only kept the figures, or the file is damaged.
   * @throws Error of the file system
   */
  async report(kind: ResultKind, id: string): Promise<ResultReport | null> {
    const read = v.safeParse(resultReport, await this.#reportOf(kind, id).readJson());
    return read.success ? read.output : null;
  }

  /** @throws LabError 'input/unknown' */
  async experiment(id: string): Promise<ExperimentReport> {
    const stored = v.is(storedExperiment.entries.id, id) ? await this.#experimentOf(id).readJson() : undefined;
    const read = v.safeParse(experimentReport, stored);
    if (read.success) return read.output;
    throw new LabError('input/unknown', `There is no report of an experiment "${shorten(id)}".`, {
      field: 'id',
      fix: `Only the last ${maxResults} are kept.`,
    });
  }

  #answered<K extends ResultKind>(kind: K) {
    const { idOf } = resultKinds[kind];
    return this.lines[kind]
      .list()
      .map((figures) => ({ kind, id: idOf(figures), lab: figures.lab, at: figures.at, figures }));
  }

  #folderOf(kind: ResultKind): string {
    return join(this.state, 'results', kind);
  }

  #reportOf(kind: ResultKind, id: string): StateFile {
    return new StateFile(join(this.#folderOf(kind), `${fileName(id)}.json`));
  }

  /** Where released versions have put it. */
  #experimentOf(id: string): StateFile {
    return new StateFile(join(this.state, 'experiments', `${id}.json`));
  }
}

/** No id leads out of its folder. */
export const fileName = (id: string): string => id.replaceAll(/[^\w-]/g, '_');

/** Null while it runs, and if it has reached its end. */
function stopOf(run: UnfinishedRun | undefined): Stop | null {
  if (run === undefined || (run.state === 'running' && isRunning(run.process))) return null;
  return { how: run.state === 'running' ? 'interrupted' : run.state, title: run.title, cause: run.cause };
}

const isWriting = ({ process }: StoredWriting): boolean => process !== undefined && isRunning(process);

const stopOfWriting = (counts: StoredWriting): Stop | null =>
  counts.hasEnded || isWriting(counts) ? null : { how: 'interrupted', title: 'Keep writing', cause: null };

/**
 * @param kept the names without their extension. Asked after the folder was read, since a line is written before its
 *   file
 */
export async function removeOthers(folder: string, kept: () => readonly string[], extension = '.json'): Promise<void> {
  const files = (await readdir(folder)).filter((file) => file.endsWith(extension));
  const names = new Set(kept());
  for (const file of files) if (!names.has(parse(file).name)) await new StateFile(join(folder, file)).remove();
}
