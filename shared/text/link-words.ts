import type { LinkInput } from '../model/link.ts';

/** E.g. `node-1 to node-3: 50 ms later, 10 % lost`, or `node-1 to node-3, port 6643: everything lost`. */
export const linkWords = (link: LinkInput): string =>
  `${link.from} to ${link.to}${link.port === undefined ? '' : `, port ${link.port}`}: ${faultWords(link)}`;

/** E.g. `50 ± 10 ms later, 10 % lost, at most 1 Mbit/s`, or `normal`. */
export function faultWords(fault: Omit<LinkInput, 'from' | 'to'>): string {
  const { delayMs, loss, jitterMs = 0, rateKbit } = fault;
  const words = [
    delayMs === 0 ? '' : `${delayMs}${jitterMs === 0 ? '' : ` ± ${jitterMs}`} ms later`,
    loss === 0 ? '' : loss === 100 ? 'everything lost' : `${loss} % lost`,
    rateKbit === undefined ? '' : `at most ${rateKbit < 1000 ? `${rateKbit} kbit/s` : `${rateKbit / 1000} Mbit/s`}`,
  ].filter((part) => part !== '');
  return words.length === 0 ? 'normal' : words.join(', ');
}
