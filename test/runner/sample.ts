import { hash } from 'node:crypto';

/**
 * The seed that `npm run test:long` sets in order to run only a sample of the tests that are variants of each other. If
 * it is undefined, all tests run.
 */
export const sampleSeed = process.env['TEST_SEED'];

/** Whether `npm run test:long` runs all its parts, and so shortens the longest. */
export const isShortenedRun = process.env['TEST_SHORTENED'] === 'yes';

/** Shuffles the choices deterministically: the order depends only on the seed and on their names. */
export function shuffleBySeed<T>(
  choices: readonly T[],
  seed: string,
  getName: (choice: T) => string = String,
): readonly T[] {
  const keyed = choices.map((choice) => ({ choice, key: hash('sha256', `${seed} ${getName(choice)}`) }));
  return keyed.toSorted((a, b) => (a.key < b.key ? -1 : 1)).map(({ choice }) => choice);
}

/**
 * Returns all choices, or only one of them in a sampled run. Test files that pass the same `topic` get the same choice.
 */
export const sampleChoices = <T>(topic: string, choices: readonly T[], getName?: (choice: T) => string): readonly T[] =>
  sampleSeed === undefined ? choices : shuffleBySeed(choices, `${sampleSeed} ${topic}`, getName).slice(0, 1);

/** Returns true in a full run. In a sampled run, returns true for about one in `count` topics. */
export const isOneIn = (count: number, topic: string): boolean =>
  sampleChoices(topic, [...Array(count).keys()]).includes(0);
