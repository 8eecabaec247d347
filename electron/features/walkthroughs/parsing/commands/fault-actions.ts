import { requireAmount } from '../../../../../shared/amounts/parse-amount.ts';
import { maxSeed } from '../../../../../shared/model/experiment.ts';
import type { LabAction } from '../../../../../shared/walkthrough/walkthrough.ts';
import { listNodeReferences } from '../../../../../shared/links/partition.ts';
import { listBuiltInExperimentPaths, createUnknownExperimentError } from '../../../trials/experiment/file/sources.ts';
import { parseLinkFault, parsePartitionArguments, parseFaultDuration } from '../../../../core/links/link-input.ts';
import type { LinkCommandOptions, PartitionOptions } from '../../../../core/links/link-input.ts';
import { parseActionOptions, describeSurplusArguments } from './options.ts';

type Action<V> = Extract<LabAction, { readonly verb: V }>;

const [stringOption, booleanOption] = [{ type: 'string' }, { type: 'boolean' }] as const;

/**
 * Parses the arguments after `quorate link $lab` in a walkthrough. Returns the action, or an error message.
 * @throws LabError | TypeError for an invalid option
 */
export function parseLinkArguments(args: string[]): Action<'link'> | string {
  const valueOptions = {
    delay: stringOption,
    jitter: stringOption,
    loss: stringOption,
    rate: stringOption,
    port: stringOption,
    for: stringOption,
  };
  const { values, positionals } = parseActionOptions(args, {
    ...valueOptions,
    cut: booleanOption,
    'one-way': booleanOption,
    network: stringOption,
  });
  const [from, to, ...extraArgs] = positionals;
  if (from === undefined || to === undefined) return '`quorate link` needs two nodes.';
  if (extraArgs.length > 0) return describeSurplusArguments(extraArgs);
  const options = values as LinkCommandOptions;
  const fault = { ...parseLinkFault(options), network: options.network };
  const directions = [{ from, to }, ...(values['one-way'] === true ? [] : [{ from: to, to: from }])];
  return {
    verb: 'link',
    links: directions.map((direction) => ({ ...direction, ...fault })),
    ...parseFaultDuration(options),
  };
}

/** Parses the arguments after `quorate partition $lab`. @throws LabError | TypeError for an invalid option */
export function parsePartitionActionArguments(args: string[]): Action<'partition'> {
  // Insert the default value `leader` after `--isolate`, `--bridge` or `--one-way` if no value follows, because
  // `parseArgs` does not support options with an optional value.
  const completedArgs = args.flatMap((arg, index) => {
    const takesNode = /^--(?:isolate|bridge|one-way)$/.test(arg);
    const nextArg = args[index + 1];
    const hasValue = nextArg !== undefined && !nextArg.startsWith('-');
    return takesNode && !hasValue ? [arg, 'leader'] : [arg];
  });
  const partitionShapeOptions = {
    isolate: stringOption,
    bridge: stringOption,
    'one-way': stringOption,
    ring: booleanOption,
  };
  const { values, positionals } = parseActionOptions(completedArgs, {
    ...partitionShapeOptions,
    network: stringOption,
    for: stringOption,
  });
  const options = { ...values, oneWay: values['one-way'] } as PartitionOptions;
  const networkField = options.network === undefined ? {} : { network: options.network };
  return {
    verb: 'partition',
    partition: parsePartitionArguments(positionals, options),
    ...networkField,
    ...parseFaultDuration(options),
  };
}

/**
 * Parses the arguments after `quorate experiment $lab`. Only a shipped experiment or a seed is allowed, because a
 * walkthrough is a single file and cannot refer to an experiment file. Returns the action, or an error message.
 * @throws LabError | TypeError for an invalid option
 */
export function parseExperimentArguments(args: string[]): Action<'experiment'> | string {
  const { values, positionals } = parseActionOptions(args, {
    seed: stringOption,
    yes: { ...booleanOption, short: 'y' },
  });
  const { seed } = values;
  const [name, ...extraArgs] = positionals;
  if (extraArgs.length > 0) return describeSurplusArguments(extraArgs);
  if (typeof seed === 'string' && name === undefined)
    return {
      verb: 'experiment',
      source: { seed: requireAmount(seed, { unit: '', min: 0, max: maxSeed }, '--seed') },
    };
  if (seed !== undefined || name === undefined) return '`quorate experiment` needs either a name or `--seed`.';
  if (!listBuiltInExperimentPaths().has(name)) throw createUnknownExperimentError(name);
  return { verb: 'experiment', source: { shipped: name } };
}

/** Returns the nodes and roles that a link or partition action names. */
export function listLinkActionTargets(action: Action<'link' | 'partition'>): readonly string[] {
  if (action.verb === 'link') return [...new Set(action.links.flatMap(({ from, to }) => [from, to]))];
  return listNodeReferences(action.partition);
}
