import { LabError } from '../../shared/errors.ts';
import { linkLimits, type LinkState, type Partition } from '../../shared/model/link.ts';

interface CommonOptions {
  readonly network?: string;
  /** E.g. `30s`. */
  readonly for?: string;
  readonly forecast?: true;
}

export interface LinkOptions extends CommonOptions {
  /** Milliseconds. */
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

interface Amount {
  /** What each unit is multiplied by. `''` is a number without one. */
  readonly units: Readonly<Record<string, number>>;
  readonly least: number;
  readonly most: number;
  readonly hasFractions?: true;
  /** For the error. */
  readonly words: string;
}

const milliseconds: Amount = {
  units: { '': 1, ms: 1, s: 1000 },
  least: 0,
  most: linkLimits.delayMs,
  words: `whole milliseconds from 0 to ${linkLimits.delayMs}`,
};

const amounts = {
  delay: milliseconds,
  jitter: milliseconds,
  loss: { units: { '': 1, '%': 1 }, least: 0, most: 100, hasFractions: true, words: 'a percentage from 0 to 100' },
  // The units of tc(8). A number alone would be bits there, and is more often meant as something else.
  rate: {
    units: { kbit: 1, mbit: 1000, gbit: 1_000_000 },
    least: 1,
    most: linkLimits.rateKbit,
    words: 'a rate from 1kbit to 1gbit, e.g. 10mbit',
  },
  port: { units: { '': 1 }, least: 1, most: linkLimits.port, words: `a port from 1 to ${linkLimits.port}` },
  for: {
    units: { '': 1, s: 1, m: 60, h: 3600 },
    least: 1,
    most: linkLimits.seconds,
    hasFractions: true,
    words: 'a time from 1s to 24h, e.g. 30s or 5m',
  },
} as const satisfies Record<string, Amount>;

function readAmount(option: keyof typeof amounts, text: string): number {
  const { units, least, most, hasFractions, words }: Amount = amounts[option];
  const [, digits = '', unit = ''] = /^(.*?)\s*([a-z%]*)(?:\/s)?$/s.exec(text.toLowerCase()) ?? [];
  const factor = Object.hasOwn(units, unit) && digits.trim() !== '' ? units[unit] : undefined;
  // Without rounding, 1.1s would be 1100.0000000000002 ms.
  const value = Number((Number(digits) * (factor ?? NaN)).toPrecision(12));
  if (value >= least && value <= most && (hasFractions === true || Number.isInteger(value))) return value;
  throw new LabError('input/invalid', `--${option} takes ${words}, not "${text}".`, { field: option });
}

/** The options of `quorate link` as a fault. @throws LabError 'input/invalid' */
export function readFault(options: LinkOptions): Omit<LinkState, 'from' | 'to'> {
  const { delay = '0', loss = '0', jitter, rate, port } = options;
  const fault = {
    delayMs: readAmount('delay', delay),
    loss: options.cut === true ? 100 : readAmount('loss', loss),
    ...(jitter === undefined ? {} : { jitterMs: readAmount('jitter', jitter) }),
    ...(rate === undefined ? {} : { rateKbit: readAmount('rate', rate) }),
    ...(port === undefined ? {} : { port: readAmount('port', port) }),
  };
  if (options.for !== undefined && fault.delayMs + fault.loss === 0 && rate === undefined)
    throw new LabError('input/invalid', '--for needs a fault, such as --cut or --delay.', { field: 'for' });
  return fault;
}

/** `--for` as a part of a call. @throws LabError 'input/invalid' */
export const readSeconds = (options: CommonOptions): { readonly seconds?: number } =>
  options.for === undefined ? {} : { seconds: readAmount('for', options.for) };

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
