import { parseOptionAmount } from '../../../shared/amounts/parse-amount.ts';
import { captureLimits, type CaptureRequest } from '../../../shared/model/capture.ts';
import { parseCaptureNodes } from '../../../shared/text/capture-text.ts';

/** The options of `quorate capture`, as typed. */
export interface CaptureOptions {
  readonly write?: string;
  readonly list?: true;
  readonly link?: true;
  readonly network?: string;
  readonly for?: string;
  readonly maxSize?: string;
  readonly count?: string;
}

const { seconds: durationLimits, bytes: sizeLimits } = captureLimits;
const optionRanges = {
  for: { unit: 's', min: 1, max: durationLimits.max, allowsFractions: true },
  // Allows values such as `1.1MiB`, which are not a whole number of bytes.
  'max-size': { unit: 'B', min: sizeLimits.min, max: sizeLimits.max, allowsFractions: true },
  count: { unit: '', min: 1, max: Number.MAX_SAFE_INTEGER },
} as const;

const parseLimitOption = (option: keyof typeof optionRanges, text: string) =>
  parseOptionAmount(option, text, optionRanges[option]);

/**
 * Builds the backend's capture request from the arguments of `quorate capture`.
 * @param filter the arguments of the packet filter, which are joined with spaces as tcpdump does
 * @throws LabError 'input/invalid'
 */
export function parseCaptureRequest(nodes: string, filter: readonly string[], options: CaptureOptions): CaptureRequest {
  const { link, network, for: duration, maxSize, count } = options;
  return {
    nodes: parseCaptureNodes(nodes),
    ...(link === undefined ? {} : { link }),
    ...(network === undefined ? {} : { network }),
    ...(filter.length === 0 ? {} : { filter: filter.join(' ') }),
    ...(duration === undefined ? {} : { seconds: parseLimitOption('for', duration) }),
    ...(maxSize === undefined ? {} : { bytes: parseLimitOption('max-size', maxSize) }),
    ...(count === undefined ? {} : { packets: parseLimitOption('count', count) }),
  };
}
