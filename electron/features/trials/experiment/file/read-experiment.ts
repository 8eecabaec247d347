import { maxSeed } from '../../../../../shared/model/experiment.ts';
import { mistake, type Mistake } from '../../../../lib/files/mistakes.ts';
import { checkYaml } from '../../../../lib/files/shape/check-yaml.ts';
import type { Findings } from '../../../../lib/files/shape/findings.ts';
import { optional, required, section } from '../../../../lib/files/shape/section.ts';
import { listOf } from '../../../../lib/files/shape/shape.ts';
import { integer, phrase } from '../../../../lib/files/shape/values.ts';
import { YamlText } from '../../../../lib/files/yaml-text.ts';
import { step } from './read-step.ts';
import { scheduleLimits, waitsOf, type Experiment } from './schedule.ts';

const mostMinutes = scheduleLimits.waits / 60_000;

/** The keys of an experiment's file. */
export const experimentShape = section(
  'an experiment',
  {
    experiment: required(phrase(200), 'The title.'),
    description: optional(phrase(2000), '', 'What it shows.'),
    steps: optional(
      listOf(step, 'a list of steps', { least: 1, most: scheduleLimits.steps }),
      null,
      `The schedule: up to ${scheduleLimits.steps} steps, with ${mostMinutes} minutes of waits in all. They run one after the other while the clients write.`,
    ),
    seed: optional(
      integer(0, maxSeed),
      null,
      'Instead of `steps`: draws the faults at random. The same seed gives the same schedule.',
    ),
    faults: optional(
      integer(1, scheduleLimits.faults.most),
      null,
      `With \`seed\`: how many faults to draw. Default: ${scheduleLimits.faults.usual}.`,
    ),
  },
  { synonyms: { title: 'experiment', name: 'experiment' } },
);

/** An experiment as far as it could be read. It can only run without mistakes. */
export interface ExperimentFile {
  readonly experiment: Experiment;
  readonly mistakes: readonly Mistake[];
}

/** Whether a file is meant as an experiment, also if its YAML is wrong. */
export function isExperiment(text: string, name: string): boolean {
  if (/\.experiment\.(?:ya?ml|json)$/i.test(name)) return true;
  if (!/\b(?:experiment|steps|seed)["']? ?:/.test(text)) return false;
  const { map } = new YamlText(text);
  const has = (key: string) => map?.has(key) ?? new RegExp(`^${key} ?:`, 'm').test(text);
  return !has('recipe') && ['experiment', 'steps', 'seed'].some(has);
}

const unread: Experiment = { title: '', description: '', schedule: { steps: [] } };

/** Reads an experiment (`*.experiment.yaml`), and finds the mistakes that depend on no lab. */
export function readExperiment(text: string): ExperimentFile {
  const yaml = new YamlText(text);
  if (yaml.map?.has('recipe') === true) {
    const other = mistake(yaml.placeOf(null), '', 'This is a lab file, not an experiment.', 'Deploy it instead.');
    return { experiment: unread, mistakes: [other] };
  }
  const { value, found } = checkYaml(yaml, experimentShape);
  const experiment =
    value === null
      ? unread
      : { title: value.experiment, description: value.description, schedule: scheduleOf(value, found) };
  // The `field` of these errors in JSON is only their line.
  return { experiment, mistakes: found.mistakes.map((one) => ({ ...one, field: '' })) };
}

function scheduleOf(values: typeof experimentShape.blank, found: Findings): Experiment['schedule'] {
  if (values.steps === null) {
    if (values.seed !== null) return { seed: values.seed, faults: values.faults ?? scheduleLimits.faults.usual };
    found.refuse(['steps'], ['`steps` is missing.', 'Add a list of steps, or `seed: 1` for random faults.']);
    return unread.schedule;
  }
  for (const key of ['seed', 'faults'] as const)
    if (values[key] !== null) found.refuse([key], [`\`${key}\` cannot be used with \`steps\`.`]);
  const steps = values.steps.slice(0, scheduleLimits.steps).filter((one) => one !== null);
  if (waitsOf(steps) > scheduleLimits.waits)
    found.refuse(['steps'], [`The waits add up to more than ${mostMinutes} minutes.`]);
  return { steps };
}
