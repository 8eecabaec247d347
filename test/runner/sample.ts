import { hash } from 'node:crypto';

/** `npm run test:long` sets it, in order to run a sample of the cases that repeat each other. */
export const sampleSeed = process.env['TEST_SEED'];

/** The choices in an order that only depends on the seed and on their names. */
export function shuffled<T>(choices: readonly T[], seed: string, nameOf: (choice: T) => string = String): readonly T[] {
  const keyed = choices.map((choice) => ({ choice, key: hash('sha256', `${seed} ${nameOf(choice)}`) }));
  return keyed.toSorted((a, b) => (a.key < b.key ? -1 : 1)).map(({ choice }) => choice);
}

/** All choices, or in a sample one of them. Files that ask about the same topic get the same one. */
export const sampled = <T>(topic: string, choices: readonly T[], nameOf?: (choice: T) => string): readonly T[] =>
  sampleSeed === undefined ? choices : shuffled(choices, `${sampleSeed} ${topic}`, nameOf).slice(0, 1);

/** True, or in a sample true for one of so many topics. */
export const isOneIn = (count: number, topic: string): boolean => sampled(topic, [...Array(count).keys()]).includes(0);
