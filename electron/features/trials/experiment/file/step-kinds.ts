import { linkOptionRanges, partitionShapes } from '../../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../../shared/model/node-action.ts';
import { sanitiseInput } from '../../../../../shared/text/printable.ts';
import {
  pickWrittenValues,
  optional,
  required,
  section,
  type WrittenValues,
} from '../../../../lib/files/shape/section.ts';
import {
  listShape,
  transformShape,
  refineShape,
  scalarOrCollectionShape,
  suggestKnownWord,
} from '../../../../lib/files/shape/shape.ts';
import type { SectionDefinition, YamlShape, ValueLocation } from '../../../../lib/files/shape/shape.ts';
import {
  amountShape,
  sanitisedLineShape,
  settingValuesShape,
  booleanShape,
} from '../../../../lib/files/shape/values.ts';
import { didYouMean } from '../../../../lib/did-you-mean.ts';
import { scheduleLimits, type ScheduleStep, type ScheduleStepAction } from './schedule.ts';
import { slowDiskLimits } from '../../../../../shared/model/disk.ts';

/**
 * A parsed step of an experiment, without its positions in the file. Null if validation errors leave the step unusable.
 */
export type ParsedStep = (ScheduleStepAction & Pick<ScheduleStep, 'nodes' | 'as'>) | null;

const maxNameLength = 63;

/**
 * Records a validation error in the value of one of the step's keys. Returns null, so that `convert` can return it as
 * its result.
 */
type ReportError = (key: string, message: string, fix?: string) => null;

/**
 * Defines the schema and parser of one kind of step in an experiment file, such as `- wait: 5s`.
 * @param keys the step's YAML keys, each with its shape and help text. The first key identifies the kind
 * @param convert builds the step from the values. A value is undefined if its key is absent, or if it is invalid and
 *   already reported. `location.findings.isValueValid` tells these two apart. An error that `convert` reports makes the
 *   file invalid even if it still returns a step
 */
function defineStepKind<K extends SectionDefinition['keys']>(
  keys: K,
  convert: (
    values: WrittenValues<ReturnType<typeof section<K>>['placeholder']>,
    reportError: ReportError,
    location: ValueLocation,
  ) => ParsedStep,
): YamlShape<ParsedStep> {
  const stepShape = section(`a step with \`${Object.keys(keys)[0]}\``, keys);
  return refineShape(stepShape, /* placeholder for an unusable step */ null, (values, location) => {
    const reportError: ReportError = (key, message, fix) => {
      location.findings.refuse([...location.path, key], [message, fix], /* offset in the value */ 0);
      return null;
    };
    const written = pickWrittenValues(values, location);
    const parsed = convert(written, reportError, location);
    // The alias works the same way in every kind of step, so it is added here.
    const { as: alias } = written as { readonly as?: string };
    return parsed === null || alias === undefined ? parsed : { ...parsed, as: alias };
  });
}

/** A node's name, role or alias. */
const nodeShape: YamlShape<string> = {
  ...sanitisedLineShape(maxNameLength),
  description: 'node',
  schema: { type: 'string', examples: ['leader', 'follower', 'node-1'] },
};

const splitNodeNames = (names: string): readonly string[] => names.match(/[^ ,]+/g) ?? [];

/** A YAML list of nodes, or a string with spaces or commas between them. */
const nodeListShape = scalarOrCollectionShape(
  transformShape(sanitisedLineShape(200), splitNodeNames),
  transformShape(listShape(sanitisedLineShape(200), 'a list of nodes'), (entries) => entries.flatMap(splitNodeNames)),
);

/** The key `as`, which gives a step's node an alias. */
const aliasKey = optional(
  sanitisedLineShape(maxNameLength),
  null,
  'A name by which later steps can refer to the node of this step, whatever role it has by then.',
);
const network = optional(sanitisedLineShape(200), null, 'Only in this network, e.g. `mgmt`.');
const delayShape = amountShape({ ...linkOptionRanges.delay, needsUnit: true });

const waitStep = defineStepKind(
  {
    wait: required(
      amountShape({ unit: 'ms', min: 0, max: scheduleLimits.maxTotalWaitMs, allowsFractions: true, needsUnit: true }),
      'Lets the clients write for this time, e.g. `5s`.',
    ),
  },
  ({ wait: ms }) => (ms === undefined ? null : { kind: 'wait', ms, nodes: [] }),
);

/**
 * The value of `partition`: the sides, as a string or a list, or the name of a predefined partition such as `ring`.
 * Those names are the `partitionShapes`, which have nothing to do with YAML shapes.
 */
const partitionValueShape = scalarOrCollectionShape(
  sanitisedLineShape(1000),
  listShape(nodeListShape, 'a list of sides'),
);

const partitionStep = defineStepKind(
  {
    partition: required(
      {
        ...partitionValueShape,
        description: `${partitionShapes.map((shape) => `\`${shape}\``).join(', ')}, or a list of sides`,
        schema: { anyOf: [{ enum: partitionShapes }, partitionValueShape.schema] },
      },
      'Splits the lab, and replaces the earlier cuts. `ring` needs four members. With sides, e.g. `[node-1, [node-2, node-3]]`, the members that are not named form one more side.',
    ),
    on: optional(nodeShape, null, 'The node of `isolate`, `bridge` or `one-way`. Default: `leader`.'),
    as: aliasKey,
    network,
  },
  ({ partition: partitionValue, on, network }, reportError) => {
    if (partitionValue === undefined) return null;
    const commonFields = { kind: 'partition', ...(network === undefined ? {} : { network }) } as const;
    const shape = partitionShapes.find((name) => name === partitionValue);
    // All predefined partitions except `ring` are built around one node, which `on` names.
    if (shape !== undefined && shape !== 'ring') return { ...commonFields, shape, sizes: [], nodes: [on ?? 'leader'] };
    const isMisspeltShape =
      shape === undefined && typeof partitionValue === 'string' && didYouMean(partitionValue, partitionShapes) !== null;
    if (isMisspeltShape)
      return reportError(
        'partition',
        `"${sanitiseInput(partitionValue)}" is not a shape.`,
        suggestKnownWord(partitionValue, partitionShapes, 'The shapes'),
      );
    if (on !== undefined) reportError('on', '`on` is for the shapes isolate, bridge and one-way.');
    if (shape === 'ring') return { ...commonFields, shape, sizes: [], nodes: [] };
    const sides = typeof partitionValue === 'string' ? splitSides(partitionValue) : partitionValue;
    if (sides.flat().length === 0) return reportError('partition', '`partition` names no node.');
    // A step has one flat list of nodes, so `sizes` says how many of them are on each side, e.g. `[1, 2]`.
    return { ...commonFields, shape: 'groups', sizes: sides.map(({ length }) => length), nodes: sides.flat() };
  },
);

/** Parses sides in the syntax of the command line, where spaces or `|` separate them: `node-1 node-2,node-3`. */
const splitSides = (text: string): readonly (readonly string[])[] =>
  text.replaceAll(/ ?, ?/g, ',').split(/[ |]+/).map(splitNodeNames);

const linkStep = defineStepKind(
  {
    link: required(
      { ...nodeListShape, description: 'two nodes, or `all`' },
      'Makes a link bad, e.g. `[node-1, node-2]`. Without a fault, it repairs the link.',
    ),
    delay: optional(delayShape, null, 'In each direction, e.g. `50ms`.'),
    jitter: optional(delayShape, null, 'How much the delay varies. At most `delay`.'),
    loss: optional(amountShape(linkOptionRanges.loss), null, 'The share of the packets that are dropped.'),
    rate: optional(amountShape(linkOptionRanges.rate), null, 'The bandwidth limit, e.g. `1mbit`.'),
    cut: optional(booleanShape, null, 'Drops all packets.'),
    port: optional(amountShape(linkOptionRanges.port), null, 'Only this TCP or UDP port.'),
    network,
    oneWay: optional(booleanShape, null, 'Only from the first node to the second.'),
  },
  (values, reportError, { path, findings }) => {
    const { link: endpoints, delay: delayMs = 0, jitter: jitterMs, loss = 0, rate: rateKbit, port, network } = values;
    const { cut, oneWay = false } = values;
    // An invalid `delay` has its own error, and its fallback of 0 must not cause a second one.
    if (jitterMs !== undefined && jitterMs > delayMs && findings.isValueValid([...path, 'delay']))
      reportError('jitter', `A jitter of ${jitterMs} ms needs a delay of at least ${jitterMs} ms.`);
    if (endpoints === undefined) return null;
    // A step without nodes applies to all links.
    const isAllLinks = endpoints.join() === 'all';
    if (!isAllLinks && endpoints.length !== 2)
      return reportError('link', '`link` needs two nodes, or `all`.', 'Write `link: [node-1, node-2]`.');
    if (isAllLinks && oneWay) reportError('oneWay', '`oneWay` needs two nodes.');
    const fault = { delayMs, loss: cut === true ? 100 : loss, jitterMs, rateKbit, port, network };
    return { kind: 'link', fault, oneWay, nodes: isAllLinks ? [] : endpoints };
  },
);

const actionStep = defineStepKind(
  {
    do: required(
      { ...sanitisedLineShape(maxNameLength), description: 'action', schema: { $ref: '#/$defs/action' } },
      'Runs an action of the recipe.',
    ),
    on: optional(nodeShape, null, 'The node of the action, if it needs one.'),
    as: aliasKey,
    with: optional(settingValuesShape, null, 'The settings of the action.'),
  },
  ({ do: action, on, with: settings = {} }) =>
    action === undefined ? null : { kind: 'action', action, settings, nodes: on === undefined ? [] : [on] },
);

const killStep = defineStepKind(
  {
    kill: required(nodeShape, 'The same as `quorate kill`.'),
    power: optional(booleanShape, null, 'As a power failure: what was not synced is lost.'),
    as: aliasKey,
  },
  ({ kill: name, power }) => {
    if (name === undefined) return null;
    // A power failure also discards unsynced data, so it counts as a fault of the disk.
    return power === true
      ? { kind: 'disk', fault: { is: 'power' }, nodes: [name] }
      : { kind: 'node', action: 'kill', nodes: [name] };
  },
);

const diskStep = defineStepKind(
  {
    disk: required(nodeShape, 'The same as `quorate disk`. `heal` ends its faults.'),
    slow: optional(
      amountShape({ ...slowDiskLimits, needsUnit: true }),
      null,
      'Each sync takes this much longer, e.g. `300ms`.',
    ),
    full: optional(booleanShape, null, 'No file of the servers can grow.'),
    errors: optional(booleanShape, null, 'Each sync fails.'),
    wipe: optional(
      booleanShape,
      null,
      'Erases the data of its servers. `recover`, or the end of the experiment, replaces the node, even if it has started a cluster of its own.',
    ),
    as: aliasKey,
  },
  ({ disk: name, slow: slowMs, full, errors, wipe }, reportError, { path, findings }) => {
    // These faults can be combined, and make the disk `bad` until it is healed. A wipe happens once.
    const persistentFaults = {
      ...(slowMs === undefined ? {} : { slowMs }),
      ...(full === true && { full }),
      ...(errors === true && { errors }),
    };
    const hasPersistentFault = Object.keys(persistentFaults).length > 0;
    if (hasPersistentFault && wipe === true) return reportError('wipe', '`wipe` cannot be used with another fault.');
    // An invalid value of `slow` has its own error, so it does not also count as a missing fault.
    if (!hasPersistentFault && wipe !== true)
      return findings.isValueValid([...path, 'slow'])
        ? reportError('disk', '`disk` needs a fault.', 'Add `slow: 300ms`, or `full`, `errors` or `wipe` with `true`.')
        : null;
    if (name === undefined) return null;
    return {
      kind: 'disk',
      fault: hasPersistentFault ? { is: 'bad', ...persistentFaults } : { is: 'wipe' },
      nodes: [name],
    };
  },
);

/** The steps that take nothing but a node and an alias. Maps each step's key to its action on the node. */
const nodeActionByKey: Readonly<Record<string, NodeAction>> = {
  stop: 'stop',
  pause: 'pause',
  cut: 'cut',
  start: 'start',
  restart: 'restart',
  resume: 'resume',
  reconnect: 'reconnect',
};

const defineNodeStep = (key: string, action: NodeAction) =>
  defineStepKind({ [key]: required(nodeShape, `The same as \`quorate ${key}\`.`), as: aliasKey }, (values) => {
    const name = (values as Readonly<Record<string, string>>)[key];
    return name === undefined ? null : { kind: 'node', action, nodes: [name] };
  });

/** The schema and parser of each kind of experiment step that is written as a map, by its identifying key. */
export const stepShapesByKey: ReadonlyMap<string, YamlShape<ParsedStep>> = new Map([
  ['wait', waitStep],
  ['partition', partitionStep],
  ['link', linkStep],
  ['do', actionStep],
  ['disk', diskStep],
  ['kill', killStep],
  ...Object.entries(nodeActionByKey).map(([key, action]) => [key, defineNodeStep(key, action)] as const),
]);

/** The steps that are written as a single word, each with its help text. */
export const singleWordSteps = {
  heal: 'Restores the links to their state before the experiment, and ends its disk faults.',
  failover:
    'With manual failover: if the leader is down or has no majority on its side, promotes the best standby on the largest other side. With automatic failover: waits until a client on the largest side can write.',
  recover: 'Ends all faults, waits until all servers are back, and makes an old primary follow the new one.',
} as const;
