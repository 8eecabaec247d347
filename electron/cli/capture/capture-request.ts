import { optionAmount } from '../../../shared/amounts/read-amount.ts';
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

const { seconds, bytes } = captureLimits;
const amounts = {
  for: { unit: 's', min: 1, max: seconds.most, fractions: true },
  // It is an upper limit, so `1.1MiB` needs no whole number of bytes.
  'max-size': { unit: 'B', min: bytes.least, max: bytes.most, fractions: true },
  count: { unit: '', min: 1, max: Number.MAX_SAFE_INTEGER },
} as const;

const readLimit = (option: keyof typeof amounts, text: string) => optionAmount(option, text, amounts[option]);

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
