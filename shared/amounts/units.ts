/** A kind of quantity (duration, size, rate or percentage), with the units that people write for it. */
export interface Measure {
  /** What an error message says that a value must be, e.g. `a duration`. */
  readonly description: string;
  /** The usual spellings, for messages and the reference. */
  readonly units: readonly string[];
  /** All spellings of a unit, as the source of a regular expression. */
  readonly pattern: string;
  /** Whether several parts add up, as in `1m30s`. */
  readonly allowsCompoundValues: boolean;
  /**
   * Returns a unit's size as a multiple of the smallest unit, or undefined if the unit does not belong to this measure.
   * @param resultUnit the unit that the amount is converted to
   */
  getFactor(unit: string, resultUnit: string): number | undefined;
}

/** The units of duration: the spellings of each as a regular expression, and its length in microseconds. */
const durationSpellings: readonly (readonly [spellings: string, factor: number])[] = [
  ['[uµμ]s|microseconds?', 1],
  ['ms|msecs?|milliseconds?', 1e3],
  ['s|secs?|seconds?', 1e6],
  ['m|mins?|minutes?', 60e6],
  ['h|hrs?|hours?', 3600e6],
  ['d|days?', 86_400e6],
];

const durationUnits = durationSpellings.map(
  ([spellings, factor]) => [new RegExp(`^(?:${spellings})$`, 'i'), factor] as const,
);

const duration: Measure = {
  description: 'a duration',
  units: ['us', 'ms', 's', 'min', 'h', 'd'],
  pattern: durationSpellings.map(([spellings]) => spellings).join('|'),
  allowsCompoundValues: true,
  getFactor: (unit) => durationUnits.find(([spellings]) => spellings.test(unit))?.[1],
};

/** Returns the exponent of a unit's prefix: 0 for none, 1 for `k`, 2 for `M`, and so on. */
const getPrefixPower = (prefix: string) => (prefix === '' ? 0 : 'kmgt'.indexOf(prefix.toLowerCase()) + 1);

const size: Measure = {
  description: 'a size',
  units: ['B', 'kB', 'MB', 'GB', 'TB', 'KiB', 'MiB', 'GiB', 'TiB'],
  pattern: '[kKmMgGtT]i?[bB]?|[bB]|bytes?',
  allowsCompoundValues: false,
  getFactor(unit, resultUnit) {
    // Matches e.g. `G`, `GB`, `GiB`, `b` and `bytes`, and captures the prefix and the `i` of a binary unit.
    const parts = /^(?:([kmgt])(i?)b?|b|bytes?)$/i.exec(unit);
    if (parts === null) return undefined;
    const [, prefix = '', binaryMarker = ''] = parts;
    const isResultBinary = /i/i.test(resultUnit); // the `i` of `MiB`
    // If the result is in a binary unit, as memory is, `1G` and `1GB` mean 1 GiB, as for `docker run --memory`.
    const isBinary = binaryMarker !== '' || isResultBinary;
    return (isBinary ? 1024 : 1000) ** getPrefixPower(prefix);
  },
};

const rate: Measure = {
  description: 'a rate',
  units: ['kbit', 'mbit', 'gbit'],
  pattern: '[kKmMgG]|[kKmMgG]?(?:bits?(?:/s)?|[bB](?:ps|/s))',
  allowsCompoundValues: false,
  getFactor(unit) {
    const [, prefix = '', baseUnit = ''] = /^([kmg]?)(.*)$/is.exec(unit) ?? [];
    // `k`, `kbit` and `kbps` count bits. With a capital B, as in `kB/s`, a unit counts bytes.
    const isBits =
      (prefix !== '' && baseUnit === '') || /^bits?(?:\/s)?$/i.test(baseUnit) || /^b(?:ps|\/s)$/.test(baseUnit);
    if (isBits) return 1000 ** getPrefixPower(prefix);
    return /^B(?:ps|\/s)$/.test(baseUnit) ? 8 * 1000 ** getPrefixPower(prefix) : undefined;
  },
};

const percentage: Measure = {
  description: 'a percentage',
  units: ['%'],
  pattern: '%|percent',
  allowsCompoundValues: false,
  getFactor: (unit) => (/^(?:%|percent)$/i.test(unit) ? 1 : undefined),
};

/** All measures, by name. */
export const measures = { duration, size, rate, percentage } as const;

/**
 * Returns the measure to which a unit belongs. Null for things that are counted, e.g. `replicas`, and for a letter such
 * as `m`, which is ambiguous.
 */
export const findMeasure = (unit: string): Measure | null =>
  /^[kmgt]$/i.test(unit)
    ? null
    : (Object.values(measures).find((measure) => measure.getFactor(unit, unit) !== undefined) ?? null);
