import type { Quote } from '../model/quote.ts';

/** Says where a quoted error comes from, e.g. `node-2 logged`, `Error on node-2`. */
export const describeQuoteSource = ({ node, log }: Quote): string =>
  log === undefined ? `Error on ${node}` : `${node} logged`;
