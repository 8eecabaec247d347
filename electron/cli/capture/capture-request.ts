import { LabError } from '../../../shared/errors.ts';
import { captureLimits, type CaptureRequest } from '../../../shared/model/capture.ts';
import { captureNodes } from '../../../shared/text/capture-words.ts';

export interface CaptureOptions {
  readonly write?: string;
  readonly list?: true;
  readonly link?: true;
  readonly network?: string;
  readonly for?: string;
  readonly maxSize?: string;
  readonly count?: string;
}

const limits = {
  for: {
    units: { '': 1, s: 1, m: 60, min: 60, h: 3600 },
    least: 1,
    most: captureLimits.seconds.most,
    what: 'a duration from 1 second to 24 hours, e.g. 30s or 5m',
  },
  'max-size': {
    units: { '': 1, b: 1, k: 1e3, kb: 1e3, kib: 2 ** 10, m: 1e6, mb: 1e6, mib: 2 ** 20, g: 1e9, gb: 1e9, gib: 2 ** 30 },
    least: captureLimits.bytes.least,
    most: captureLimits.bytes.most,
    what: 'a size from 1 kB to 1000 GB, e.g. 500kB or 20MB',
  },
  count: { units: { '': 1 }, least: 1, most: Number.MAX_SAFE_INTEGER, what: 'a number of packets, e.g. 100' },
};

function readLimit(option: keyof typeof limits, text: string): number {
  const { units, least, most, what } = limits[option];
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?) ?([a-z]*)$/.exec(text.toLowerCase()) ?? [];
  const value = Number(number) * (new Map(Object.entries(units)).get(unit) ?? NaN);
  if (value >= least && value <= most) return Math.ceil(value);
  throw new LabError('input/invalid', `\`--${option}\` must be ${what}, not "${text}".`, { field: option });
}

/** @param filter its words, which are joined as tcpdump does it @throws LabError 'input/invalid' */
export function readCapture(nodes: string, filter: readonly string[], options: CaptureOptions): CaptureRequest {
  const { link, network, for: duration, maxSize, count } = options;
  return {
    nodes: captureNodes(nodes),
    ...(link === undefined ? {} : { link }),
    ...(network === undefined ? {} : { network }),
    ...(filter.length === 0 ? {} : { filter: filter.join(' ') }),
    ...(duration === undefined ? {} : { seconds: readLimit('for', duration) }),
    ...(maxSize === undefined ? {} : { bytes: readLimit('max-size', maxSize) }),
    ...(count === undefined ? {} : { packets: readLimit('count', count) }),
  };
}
