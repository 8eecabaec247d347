import type { FaultStep, Trouble, NodeSelector } from '../../../electron/core/recipes/troubles/trouble.ts';
import { cutLinks, delayLinks } from '../../../electron/core/recipes/troubles/verdict-troubles.ts';

/**
 * Builds a variation: a trouble made of fault steps that imitate something administrators do to a cluster. It need not
 * break anything, so it expects no particular headline or warning, only that the verdict is true.
 */
export const variation = (title: string, ...stage: readonly FaultStep[]): Trouble => ({
  name: title,
  title,
  stage,
  says: {},
  mayHeal: true,
  sequel: [],
});

/** Builds a variation that runs one shell command on the nodes with the role `on`. */
export const commandVariation = (title: string, on: NodeSelector, run: string): Trouble =>
  variation(title, { on, run });

/**
 * Returns the network variations that apply to every product: partitions, delay and packet loss.
 * @param ports the product's ports, each of which is also cut on its own
 */
export const linkVariations = (...ports: readonly number[]): readonly Trouble[] => [
  variation('the leader is isolated', cutLinks('leader', 'followers')),
  variation('the leader receives nothing', { ...cutLinks('followers', 'leader'), oneWay: true }),
  variation('a follower is isolated', cutLinks('follower', 'all')),
  variation('the link between the followers is cut', cutLinks('follower', 'other')),
  variation('a follower is a bridge', cutLinks('leader', 'other')),
  { ...variation('all links have a delay of 300 ms', delayLinks(300)), slowdown: 45 },
  { ...variation('the links of the leader lose 10 %', cutLinks('leader', 'followers', { loss: 10 })), slowdown: 3 },
  ...ports.flatMap((port) => [
    variation(`port ${port} of the leader is cut`, cutLinks('leader', 'followers', { port })),
    variation(`port ${port} is cut between the followers`, cutLinks('follower', 'other', { port })),
  ]),
];
