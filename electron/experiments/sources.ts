import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { LabError } from '../../shared/errors.ts';
import type { ExperimentCard, ExperimentSource } from '../../shared/model/experiment.ts';
import { readText, readTextFile } from '../files/read-text-file.ts';
import { didYouMean } from '../lib/did-you-mean.ts';
import { packageRoot } from '../package-root.ts';
import { shorten } from '../requests/read-settings.ts';
import { readExperiment, type ExperimentFile } from './read-experiment.ts';
import { scheduleLimits } from './schedule.ts';

const shippedFolder = join(packageRoot, 'resources', 'experiments');
const ending = '.experiment.yaml';

/** An experiment with its name. `file` is for messages. */
export interface NamedExperiment extends ExperimentFile {
  readonly name: string;
  readonly file: string;
}

/** The paths of the experiments that are part of Quorate, by name. */
export async function shippedExperiments(): Promise<ReadonlyMap<string, string>> {
  const files = (await readdir(shippedFolder)).filter((file) => file.endsWith(ending)).toSorted();
  return new Map(files.map((file) => [basename(file, ending), join(shippedFolder, file)]));
}

/** All that are part of Quorate. */
export async function readShipped(): Promise<readonly NamedExperiment[]> {
  return Promise.all([...(await shippedExperiments()).keys()].map((shipped) => readSource({ shipped })));
}

/** How lists show an experiment. */
export const cardOf = ({ name, experiment: { title, description } }: NamedExperiment): ExperimentCard => ({
  name,
  title,
  description,
});

/** @throws LabError 'input/unknown' with the most similar name | 'input/invalid' if the file is not text */
export async function readSource(source: ExperimentSource): Promise<NamedExperiment> {
  if ('seed' in source) {
    const schedule = { seed: source.seed, faults: scheduleLimits.faults.usual };
    const description = 'Faults that are drawn from a seed, each with a failover and a recovery.';
    return {
      name: 'random',
      file: 'random',
      experiment: { title: 'Random faults', description, schedule },
      mistakes: [],
    };
  }
  if ('content' in source) {
    const file = basename(source.fileName);
    const { text } = readText(Buffer.from(source.content, 'base64'), `the experiment ${file}`);
    return { ...readExperiment(text), name: file.replace(/(?:\.experiment)?\.\w+$/, ''), file };
  }
  const all = await shippedExperiments();
  const path = all.get(source.shipped);
  if (path !== undefined) {
    const { text } = await readTextFile(path, 'the experiment');
    return { ...readExperiment(text), name: source.shipped, file: basename(path) };
  }
  const near = didYouMean(source.shipped, [...all.keys()]);
  throw new LabError('input/unknown', `There is no experiment "${shorten(source.shipped)}".`, {
    field: 'experiment',
    fix: near === null ? `Name a file, or one of these: ${[...all.keys()].join(', ')}.` : `Did you mean ${near}?`,
  });
}
