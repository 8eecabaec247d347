import { maxSeed } from '../../../../../shared/model/experiment.ts';
import { createValidationError, type ValidationError } from '../../../../lib/files/validation-errors.ts';
import { checkYaml } from '../../../../lib/files/shape/check-yaml.ts';
import type { ValidationFindings } from '../../../../lib/files/shape/findings.ts';
import { optional, required, section } from '../../../../lib/files/shape/section.ts';
import { listShape } from '../../../../lib/files/shape/shape.ts';
import { integerShape, sanitisedLineShape } from '../../../../lib/files/shape/values.ts';
import { YamlText } from '../../../../lib/files/yaml-text.ts';
import { scheduleStepShape } from './read-step.ts';
import { scheduleLimits, sumWaitsMs, type Experiment } from './schedule.ts';

const maxWaitMinutes = scheduleLimits.maxTotalWaitMs / 60_000;

/** The schema of an experiment file (`*.experiment.yaml`), with the help text of each key. */
export const experimentShape = section(
  'an experiment',
  {
    experiment: required(sanitisedLineShape(200), 'The title.'),
    description: optional(sanitisedLineShape(2000), '', 'What it shows.'),
    steps: optional(
      listShape(scheduleStepShape, 'a list of steps', { min: 1, max: scheduleLimits.maxSteps }),
      null,
      `The schedule: up to ${scheduleLimits.maxSteps} steps, with ${maxWaitMinutes} minutes of waits in all. They run one after the other while the clients write.`,
    ),
    seed: optional(
      integerShape(0, maxSeed),
      null,
      'Instead of `steps`: draws the faults at random. The same seed gives the same schedule.',
    ),
    faults: optional(
      integerShape(1, scheduleLimits.generatedFaults.max),
      null,
      `With \`seed\`: how many faults to draw. Default: ${scheduleLimits.generatedFaults.default}.`,
    ),
  },
  { suggestedKeys: { title: 'experiment', name: 'experiment' } },
);

/** A parsed experiment, as far as it could be read, and its validation errors. It can only run if there are none. */
export interface ExperimentFile {
  readonly experiment: Experiment;
  readonly errors: readonly ValidationError[];
}

/** Whether a file is meant to be an experiment, judging by its name or its keys, even if its YAML is invalid. */
export function isExperimentFile(text: string, name: string): boolean {
  if (/\.experiment\.(?:ya?ml|json)$/i.test(name)) return true;
  // Avoids parsing a text that has none of the keys, such as `steps:` in YAML or `"steps":` in JSON.
  if (!/\b(?:experiment|steps|seed)["']? ?:/.test(text)) return false;
  // If the YAML is invalid, `topLevelMap` is null, and a key is recognised at the start of a line.
  const { map: topLevelMap } = new YamlText(text);
  const hasKey = (key: string) => topLevelMap?.has(key) ?? new RegExp(`^${key} ?:`, 'm').test(text);
  const isLabFile = hasKey('recipe');
  return !isLabFile && ['experiment', 'steps', 'seed'].some(hasKey);
}

const emptyExperiment: Experiment = { title: '', description: '', schedule: { steps: [] } };

/**
 * Parses an experiment file (`*.experiment.yaml`), and returns it with the validation errors that do not depend on a
 * lab.
 */
export function readExperiment(text: string): ExperimentFile {
  const yaml = new YamlText(text);
  if (yaml.map?.has('recipe') === true) {
    const wrongKindError = createValidationError(
      yaml.getPosition(null),
      /* field */ '',
      'This is a lab file, not an experiment.',
      'Deploy it instead.',
    );
    return { experiment: emptyExperiment, errors: [wrongKindError] };
  }
  const { value, findings } = checkYaml(yaml, experimentShape);
  const experiment =
    value === null
      ? emptyExperiment
      : { title: value.experiment, description: value.description, schedule: readSchedule(value, findings) };
  // Clears each error's key path (`field`), so that JSON output identifies the error by its line alone.
  return { experiment, errors: findings.errors.map((error) => ({ ...error, field: '' })) };
}

/**
 * Returns the file's schedule, which is either `steps` or a `seed`. Reports an error if the file has both or neither.
 * Steps that could not be parsed are left out.
 */
function readSchedule(
  values: typeof experimentShape.placeholder,
  findings: ValidationFindings,
): Experiment['schedule'] {
  if (values.steps === null) {
    if (values.seed !== null)
      return { seed: values.seed, faults: values.faults ?? scheduleLimits.generatedFaults.default };
    findings.refuse(['steps'], ['`steps` is missing.', 'Add a list of steps, or `seed: 1` for random faults.']);
    return emptyExperiment.schedule;
  }
  for (const key of ['seed', 'faults'] as const)
    if (values[key] !== null) findings.refuse([key], [`\`${key}\` cannot be used with \`steps\`.`]);
  const steps = values.steps.slice(0, scheduleLimits.maxSteps).filter((step) => step !== null);
  if (sumWaitsMs(steps) > scheduleLimits.maxTotalWaitMs)
    findings.refuse(['steps'], [`The waits add up to more than ${maxWaitMinutes} minutes.`]);
  return { steps };
}
