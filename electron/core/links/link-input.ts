import { parseOptionAmount } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import { linkOptionRanges, type LinkState, type Partition } from '../../../shared/model/link.ts';

interface CommonOptions {
  readonly network?: string;
  /** How long the fault lasts, e.g. `30s`. */
  readonly for?: string;
  readonly forecast?: true;
  readonly force?: true;
}

/** The command line options of `quorate link`. */
export interface LinkCommandOptions extends CommonOptions {
  /** The added delay, e.g. `200ms`. */
  readonly delay?: string;
  readonly jitter?: string;
  /** The packet loss, as a percentage. */
  readonly loss?: string;
  /** The bandwidth limit, e.g. `10mbit`. */
  readonly rate?: string;
  readonly port?: string;
  readonly cut?: true;
  readonly oneWay?: true;
}

/**
 * The command line options of `quorate partition`. Each option selects a shape of partition, such as a ring. An
 * option's value is a node, as in `--isolate node-1`, or true if it was given without a node.
 */
export interface PartitionOptions extends CommonOptions {
  readonly isolate?: string | true;
  readonly bridge?: string | true;
  readonly oneWay?: string | true;
  readonly ring?: true;
}

/** Parses the options of `quorate link` into a link fault. @throws LabError 'input/invalid' */
export function parseLinkFault(options: LinkCommandOptions): Omit<LinkState, 'from' | 'to'> {
  const { delay = '0', loss = '0', jitter, rate, port } = options;
  const fault = {
    delayMs: parseOptionAmount('delay', delay, linkOptionRanges.delay),
    loss: options.cut === true ? 100 : parseOptionAmount('loss', loss, linkOptionRanges.loss),
    ...(jitter === undefined ? {} : { jitterMs: parseOptionAmount('jitter', jitter, linkOptionRanges.delay) }),
    ...(rate === undefined ? {} : { rateKbit: parseOptionAmount('rate', rate, linkOptionRanges.rate) }),
    ...(port === undefined ? {} : { port: parseOptionAmount('port', port, linkOptionRanges.port) }),
  };
  const hasNoFault = fault.delayMs + fault.loss === 0 && rate === undefined;
  if (options.for !== undefined && hasNoFault)
    throw new LabError('input/invalid', '--for needs a fault, such as --cut or --delay.', { field: 'for' });
  return fault;
}

/** Parses `--for` into the `seconds` field of an RPC call. @throws LabError 'input/invalid' */
export const parseFaultDuration = (options: CommonOptions): { readonly seconds?: number } =>
  options.for === undefined ? {} : { seconds: parseOptionAmount('for', options.for, linkOptionRanges.for) };

/**
 * Parses the arguments of `quorate partition`. The user either lists the sides, or selects one shape with an option.
 * @param sides one comma-separated list of nodes for each side, e.g. `['node-1', 'node-2,node-3']`
 * @throws LabError 'input/invalid' unless the arguments describe exactly one partition
 */
export function parsePartitionArguments(
  sides: readonly string[],
  { isolate, bridge, oneWay, ring }: PartitionOptions,
): Partition {
  const listPartitionIfRequested = (
    shape: 'isolate' | 'bridge' | 'one-way',
    optionValue: string | true | undefined,
  ): Partition[] => {
    if (optionValue === undefined) return [];
    const isWithoutNode = optionValue === true;
    return [isWithoutNode ? { shape } : { shape, node: optionValue }];
  };
  const groups = sides.map((side) => side.split(',').filter((name) => name !== ''));
  const hasNoOtherShape = [isolate, bridge, ring].every((option) => option === undefined);
  // Together with sides, a bare `--one-way` is not a shape of its own: it cuts the sides in one direction only.
  if (sides.length > 0 && oneWay === true && hasNoOtherShape) return { shape: 'groups', groups, oneWay };
  const requestedPartitions: readonly Partition[] = [
    ...(sides.length === 0 ? [] : [{ shape: 'groups' as const, groups }]),
    ...listPartitionIfRequested('isolate', isolate),
    ...listPartitionIfRequested('bridge', bridge),
    ...listPartitionIfRequested('one-way', oneWay),
    ...(ring === true ? [{ shape: 'ring' as const }] : []),
  ];
  if (requestedPartitions[0] !== undefined && requestedPartitions.length === 1) return requestedPartitions[0];
  throw new LabError(
    'input/invalid',
    `Name either the sides or one shape${requestedPartitions.length > 1 ? ', not several' : ''}.`,
    {
      field: 'shape',
      fix: 'E.g. `node-1 node-2,node-3`, `--isolate leader`, `--bridge node-2`, `--one-way node-1` or `--ring`.',
    },
  );
}
