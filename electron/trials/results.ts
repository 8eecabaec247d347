import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import * as v from 'valibot';
import { LabError } from '../../shared/errors.ts';
import {
  maxStoredDrills,
  storedDrill,
  storedResult,
  type DrillView,
  type StoredDrill,
} from '../../shared/model/drill.ts';
import {
  experimentFigures,
  experimentReport,
  maxStoredExperiments,
  storedExperiment,
  type ExperimentReport,
  type StoredExperiment,
} from '../../shared/model/experiment.ts';
import type { ProofView } from '../../shared/model/proof.ts';
import { shorten } from '../requests/read-settings.ts';
import { ResultLines, resultsFile } from '../state/result-lines.ts';
import { StateFile } from '../state/state-file.ts';

const judgement = v.picklist(['right', 'too-much', 'too-careful']);

/** The stored result of a proof. The lab may not exist any more. */
const storedProof = v.object({
  lab: v.string(),
  recipe: v.string(),
  at: v.number(),
  headline: v.string(),
  judgement,
  trials: v.array(v.object({ node: v.string(), happened: v.string(), judgement, secondsWithoutWrites: v.number() })),
});
type StoredProof = v.InferOutput<typeof storedProof>;

/**
 * The results of this user's trials, a line for each in one file. They are not stored in the engine, because they outlive their labs. The
 * lines of recipe tests are read by `recipe-folders/storage/test-results.ts`, since the card of a recipe shows them.
 */
export class Results {
  readonly drills: ResultLines<StoredDrill>;
  readonly experiments: ResultLines<StoredExperiment>;
  readonly proofs: ResultLines<StoredProof>;
  readonly #reports: string;

  /** @param state the state folder, absolute */
  constructor(state: string) {
    const file = resultsFile(state);
    const keyOf = ({ lab, at }: StoredDrill | StoredProof) => `${lab} ${at}`;
    this.drills = new ResultLines<StoredDrill>(file, { schema: storedDrill, most: maxStoredDrills, keyOf });
    this.proofs = new ResultLines<StoredProof>(file, { schema: storedProof, most: maxStoredDrills, keyOf });
    this.experiments = new ResultLines<StoredExperiment>(file, {
      schema: storedExperiment,
      most: maxStoredExperiments,
      keyOf: ({ id }) => id,
    });
    this.#reports = join(state, 'experiments');
  }

  /** Adds a result or replaces that of the same drill. One without an outcome is not kept. @throws Error of the file system */
  async keepDrill(drill: DrillView): Promise<void> {
    const kept = storedResult(drill);
    if (kept !== null) await this.drills.add(kept);
  }

  /** One without a judgement is not kept. @throws Error of the file system */
  async keepProof(proof: ProofView, { recipe, at }: Pick<StoredProof, 'recipe' | 'at'>): Promise<void> {
    const { lab, headline } = proof;
    const trials = proof.trials.map((trial) => v.parse(storedProof.entries.trials.item, trial));
    if (proof.judgement !== null)
      await this.proofs.add({ lab, recipe, at, headline, judgement: proof.judgement, trials });
  }

  /** Adds a line, and the whole report as a file. Removes the oldest ones. One without a verdict is not kept. @throws Error of the file system */
  async keepExperiment(report: ExperimentReport): Promise<void> {
    const figures = experimentFigures(report);
    if (figures === null) return;
    // The line comes first: another process that removes old reports meanwhile would take this one for old.
    await this.experiments.add(figures);
    await this.#fileOf(report.id).write(JSON.stringify(report));
    const ids = (await readdir(this.#reports))
      .filter((file) => file.endsWith('.json'))
      .map((file) => basename(file, '.json'));
    const listed = new Set(this.experiments.list().map(({ id }) => id));
    for (const id of ids) if (listed.size === maxStoredExperiments && !listed.has(id)) await this.#fileOf(id).remove();
  }

  /** @throws LabError 'input/unknown' */
  async report(id: string): Promise<ExperimentReport> {
    const stored = v.is(storedExperiment.entries.id, id) ? await this.#fileOf(id).readJson() : undefined;
    const read = v.safeParse(experimentReport, stored);
    if (read.success) return read.output;
    throw new LabError('input/unknown', `There is no report of an experiment "${shorten(id)}".`, {
      field: 'id',
      fix: `Only the last ${maxStoredExperiments} are kept.`,
    });
  }

  #fileOf(id: string): StateFile {
    return new StateFile(join(this.#reports, `${id}.json`));
  }
}
