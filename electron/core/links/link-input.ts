import { optionAmount } from '../../../shared/amounts/read-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import { linkAmounts, type LinkState, type Partition } from '../../../shared/model/link.ts';

interface CommonOptions {
  readonly network?: string;
  /** E.g. `30s`. */
  readonly for?: string;
  readonly forecast?: true;
  readonly force?: true;
}

export interface LinkOptions extends CommonOptions {
  /** E.g. `200ms`. */
  readonly delay?: string;
  readonly jitter?: string;
  /** Percentage. */
  readonly loss?: string;
  /** E.g. `10mbit`. */
  readonly rate?: string;
  readonly port?: string;
  readonly cut?: true;
  readonly oneWay?: true;
}

/** The value of a shape is true if it names no node. */
export interface PartitionOptions extends CommonOptions {
  readonly isolate?: string | true;
  readonly bridge?: string | true;
  readonly oneWay?: string | true;
  readonly ring?: true;
}

/** The options of `quorate link` as a fault. @throws LabError 'input/invalid' */
export function readFault(options: LinkOptions): Omit<LinkState, 'from' | 'to'> {
  const { delay = '0', loss = '0', jitter, rate, port } = options;
  const fault = {
    delayMs: optionAmount('delay', delay, linkAmounts.delay),
    loss: options.cut === true ? 100 : optionAmount('loss', loss, linkAmounts.loss),
    ...(jitter === undefined ? {} : { jitterMs: optionAmount('jitter', jitter, linkAmounts.delay) }),
    ...(rate === undefined ? {} : { rateKbit: optionAmount('rate', rate, linkAmounts.rate) }),
    ...(port === undefined ? {} : { port: optionAmount('port', port, linkAmounts.port) }),
  };
  if (options.for !== undefined && fault.delayMs + fault.loss === 0 && rate === undefined)
    throw new LabError('input/invalid', '--for needs a fault, such as --cut or --delay.', { field: 'for' });
  return fault;
}

/** `--for` as a part of a call. @throws LabError 'input/invalid' */
export const readSeconds = (options: CommonOptions): { readonly seconds?: number } =>
  options.for === undefined ? {} : { seconds: optionAmount('for', options.for, linkAmounts.for) };

/** The arguments of `quorate partition`. @throws LabError 'input/invalid' unless they name exactly one partition */
export function readPartition(
  sides: readonly string[],
  { isolate, bridge, oneWay, ring }: PartitionOptions,
): Partition {
  const around = (shape: 'isolate' | 'bridge' | 'one-way', node: string | true | undefined): Partition[] =>
    node === undefined ? [] : [node === true ? { shape } : { shape, node }];
  const groups = sides.map((side) => side.split(',').filter((name) => name !== ''));
  if (sides.length > 0 && oneWay === true && [isolate, bridge, ring].every((one) => one === undefined))
    return { shape: 'groups', groups, oneWay };
  const named: readonly Partition[] = [
    ...(sides.length === 0 ? [] : [{ shape: 'groups' as const, groups }]),
    ...around('isolate', isolate),
    ...around('bridge', bridge),
    ...around('one-way', oneWay),
    ...(ring === true ? [{ shape: 'ring' as const }] : []),
  ];
  if (named[0] !== undefined && named.length === 1) return named[0];
  throw new LabError('input/invalid', `Name either the sides or one shape${named.length > 1 ? ', not several' : ''}.`, {
    field: 'shape',
    fix: 'E.g. `node-1 node-2,node-3`, `--isolate leader`, `--bridge node-2`, `--one-way node-1` or `--ring`.',
  });
}
