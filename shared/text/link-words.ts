import type { LinkState } from '../model/lab.ts';

/** E.g. `node-1 to node-3: 50 ms later, 10 % lost`. */
export function linkWords({ from, to, delayMs, loss }: LinkState): string {
  const words = [
    delayMs === 0 ? '' : `${delayMs} ms later`,
    loss === 0 ? '' : loss === 100 ? 'everything lost' : `${loss} % lost`,
  ].filter((part) => part !== '');
  return `${from} to ${to}: ${words.length === 0 ? 'normal' : words.join(', ')}`;
}
