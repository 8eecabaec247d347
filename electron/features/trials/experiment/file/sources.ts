import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { LabError } from '../../../../../shared/errors.ts';
import type { ExperimentCard, ExperimentSource } from '../../../../../shared/model/experiment.ts';
import { readText, readTextFile } from '../../../../lib/files/read-text-file.ts';
import { didYouMean } from '../../../../lib/did-you-mean.ts';
import { packageRoot } from '../../../../lib/package-root.ts';
import { shorten } from '../../../../core/requests/read-settings.ts';
import { readExperiment, type ExperimentFile } from './read-experiment.ts';
import { scheduleLimits } from './schedule.ts';

const shippedFolder = join(packageRoot, 'resources', 'experiments');
const ending = '.experiment.yaml';

/** An experiment with its name. `file` is for messages. */
export interface NamedExperiment extends ExperimentFile {
  /** Quorate has made it, to upgrade all nodes. */
  readonly isUpgrade?: true;
  readonly name: string;
  readonly file: string;
}

/** The paths of the experiments that are part of Quorate, by name. */
export function shippedExperiments(): ReadonlyMap<string, string> {
  const files = readdirSync(shippedFolder)
    .filter((file) => file.endsWith(ending))
    .toSorted();
  return new Map(files.map((file) => [basename(file, ending), join(shippedFolder, file)]));
}

/** All that are part of Quorate. */
export async function readShipped(): Promise<readonly NamedExperiment[]> {
  return Promise.all([...shippedExperiments().keys()].map((shipped) => readSource({ shipped })));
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
  const path = shippedExperiments().get(source.shipped);
  if (path === undefined) throw unknownExperiment(source.shipped);
  const { text } = await readTextFile(path, 'the experiment');
  return { ...readExperiment(text), name: source.shipped, file: basename(path) };
}

/** The error for a name that no experiment of Quorate has. */
export function unknownExperiment(name: string): LabError {
  const all = [...shippedExperiments().keys()];
  const near = didYouMean(name, all);
  return new LabError('input/unknown', `There is no experiment "${shorten(name)}".`, {
    field: 'experiment',
    fix: near === null ? `Available: ${all.join(', ')}.` : `Did you mean ${near}?`,
  });
}
