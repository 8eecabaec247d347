import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import * as v from 'valibot';
import { LabError } from '../../../shared/errors.ts';
import {
  experimentFigures,
  experimentReport,
  maxStoredExperiments,
  storedExperiment,
  type ExperimentReport,
  type StoredExperiment,
} from '../../../shared/model/experiment.ts';
import { ResultLines } from '../drill/result-lines.ts';
import { shorten } from '../../requests/read-settings.ts';
import { StateFile } from '../../state/state-file.ts';
import { OpenExperiments } from './open-experiments.ts';

/** What is stored of experiments: a line for each among those of the drills, its whole report in a file, and a record while it runs. */
export class ExperimentStore extends ResultLines<StoredExperiment> {
  readonly open: OpenExperiments;
  readonly #folder: string;

  /** @param path of the file with the drills, absolute */
  constructor(path: string) {
    super(path, { schema: storedExperiment, most: maxStoredExperiments, keyOf: ({ id }) => id });
    this.#folder = join(dirname(path), 'experiments');
    this.open = new OpenExperiments(join(this.#folder, 'open'));
  }

  /** Adds a report or replaces it, and removes the oldest ones. One without a verdict is not kept. @throws Error of the file system */
  async keep(report: ExperimentReport): Promise<void> {
    const figures = experimentFigures(report);
    if (figures === null) return;
    // The line comes first: another process that removes old reports meanwhile would take this one for old.
    await this.add(figures);
    await this.#fileOf(report.id).write(JSON.stringify(report));
    const ids = (await readdir(this.#folder))
      .filter((file) => file.endsWith('.json'))
      .map((file) => basename(file, '.json'));
    const listed = new Set((await this.list()).map(({ id }) => id));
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
    return new StateFile(join(this.#folder, `${id}.json`));
  }
}
