import { isSeq } from 'yaml';
import { maxSeed } from '../../../../shared/model/experiment.ts';
import { mistake, type Mistake } from '../../../files/mistakes.ts';
import { YamlText, type Entry } from '../../../files/yaml-text.ts';
import { fileKeys } from './file-keys.ts';
import { FileValues } from './file-values.ts';
import { readStep } from './read-step.ts';
import { scheduleLimits, waitsOf, type Experiment, type ScheduleStep } from './schedule.ts';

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

/**
 * Reads an experiment (`*.experiment.yaml`, YAML 1.2), and finds the mistakes that depend on no lab:
 * ```yaml
 * experiment: Split brain
 * steps:
 *   - wait: 3s
 *   - partition: isolate
 *     on: leader
 *   - do: promote
 *     on: follower
 *   - wait: 10s
 * ```
 */
export function readExperiment(text: string): ExperimentFile {
  const yaml = new YamlText(text);
  const values = new FileValues(yaml);
  const { mistakes } = values;
  mistakes.push(...yaml.faults.map(({ at, message, fix }) => mistake(at, '', message, fix)));
  if (yaml.map === null || yaml.map.has('recipe')) {
    if (yaml.map !== null) values.refuse(null, 'This is a lab file, not an experiment.', 'Deploy it instead.');
    if (mistakes.length === 0) values.refuse(null, 'The file must have the keys `experiment:` and `steps:`.');
    return { experiment: { title: '', description: '', schedule: { steps: [] } }, mistakes };
  }
  const keys = new Map(yaml.entries(yaml.map).map((entry) => [entry.key, entry]));
  for (const { key, keyNode } of keys.values())
    if (!Object.hasOwn(fileKeys, key)) values.refuseWord(keyNode, key, Object.keys(fileKeys), 'a key of an experiment');
  if (!keys.has('experiment')) values.refuse(null, '"experiment" is missing.', 'Begin with `experiment: TITLE`.');
  const title = values.text(keys.get('experiment')) ?? '';
  const description = values.text(keys.get('description'), 2000) ?? '';
  return { experiment: { title, description, schedule: readSchedule(values, keys) }, mistakes };
}

function readSchedule(values: FileValues, keys: ReadonlyMap<string, Entry>): Experiment['schedule'] {
  const steps = keys.get('steps');
  if (steps === undefined && keys.has('seed')) {
    const { usual, most } = scheduleLimits.faults;
    const faults = values.amount(keys.get('faults'), { unit: '', min: 1, max: most }) ?? usual;
    return { seed: values.amount(keys.get('seed'), { unit: '', min: 0, max: maxSeed }) ?? 0, faults };
  }
  if (steps === undefined) {
    values.refuse(null, '"steps" is missing.', 'Add a list of steps, or `seed: 1` for random faults.');
    return { steps: [] };
  }
  for (const entry of [keys.get('seed'), keys.get('faults')])
    if (entry !== undefined) values.refuse(entry.keyNode, `"${entry.key}" cannot be used with "steps".`);
  return { steps: readSteps(values, steps) };
}

function readSteps(values: FileValues, { keyNode, value }: Entry): readonly ScheduleStep[] {
  const items = isSeq(value) ? value.items : [];
  if (items.length === 0) values.refuse(keyNode, '"steps" must be a list, e.g. `- wait: 5s`.');
  if (items.length > scheduleLimits.steps)
    values.refuse(items[scheduleLimits.steps], `An experiment can have at most ${scheduleLimits.steps} steps.`);
  const steps = items.slice(0, scheduleLimits.steps).flatMap((item) => readStep(values, item) ?? []);
  if (waitsOf(steps) > scheduleLimits.waits)
    values.refuse(keyNode, `The waits add up to more than ${scheduleLimits.waits / 60_000} minutes.`);
  return steps;
}
