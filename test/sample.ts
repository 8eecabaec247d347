import { createHash } from 'node:crypto';
import { browserFiles } from './browser-files.ts';
import { always, engineFiles, pacemakerFiles } from './engine-files.ts';

/**
 * `npm test` takes a sample of the long tests, another one for each commit: what this variable holds picks it. Without it all of them run.
 */
export const seed = process.env['TEST_SEED'];

/** A number from 0 to less than 1, evenly spread, and always the same for the same words. */
export function drawn(...words: readonly string[]): number {
  return createHash('sha256').update(words.join(' ')).digest().readUInt32BE() / 2 ** 32;
}

/** One of these. */
export function picked<T>(from: readonly [T, ...(readonly T[])], ...words: readonly string[]): T {
  return from[Math.floor(drawn(...words) * from.length)] ?? from[0];
}

/**
 * Whether a sample has a test of which there are many alike: about half of them, and with other commits the others.
 * @param words that name the test
 */
export function inSample(...words: readonly string[]): boolean {
  return seed === undefined || drawn(seed, ...words) < 0.5;
}

/** Half of these in a sample, at least one; all without one. @param nameOf one of them */
export function someOf<T>(all: readonly T[], nameOf: (one: T) => string, ...words: readonly string[]): readonly T[] {
  if (seed === undefined) return all;
  const share = (one: T) => drawn(seed ?? '', nameOf(one), ...words);
  return all.toSorted((a, b) => share(a) - share(b)).slice(0, Math.ceil(all.length / 2));
}

/** Seconds that the files of a sample take together at most, one after the other. Two run at a time. */
export const budget = { engine: 1120, browser: 520 };

/** The files that a sample leaves out. It has those in `fixed`, then others in a drawn order as long as they fit. */
function beyond(
  seconds: Readonly<Record<string, number>>,
  limit: number,
  fixed: readonly string[],
  sample: string,
): readonly string[] {
  let used = fixed.reduce((sum, name) => sum + (seconds[name] ?? 0), 0);
  const left: string[] = [];
  const others = Object.entries(seconds).filter(([name]) => !fixed.includes(name));
  for (const [name, takes] of others.toSorted(([a], [b]) => drawn(sample, a) - drawn(sample, b))) {
    if (used + takes > limit) left.push(name);
    else used += takes;
  }
  return left;
}

/** Files below `test/engine/` that do not run: none without a sample. */
export function leftOutOfEngine(sample = seed): readonly string[] {
  if (sample === undefined) return [];
  const fixed = [...always, picked(pacemakerFiles, sample, 'pacemaker')];
  return beyond(engineFiles, budget.engine, fixed, sample).map((name) => `${name}.test.ts`);
}

/** End-to-end files that do not run: none without a sample. */
export function leftOutOfBrowser(sample = seed): readonly string[] {
  if (sample === undefined) return [];
  return beyond(browserFiles, budget.browser, ['keyboard', 'walkthrough'], sample).map((name) => `${name}.spec.ts`);
}

/** Files of `test/endurance/` that kill the backend, and accept `KILL_POINT`. */
const kills = ['ovn-raft', 'microovn', 'lxd', 'active-backup', 'pacemaker', 'postgres', 'openattic'].map(
  (recipe) => `kill-${recipe}`,
);
const faults = [
  'ovn-raft',
  'microovn',
  'lxd',
  'incus',
  'ovn-active-backup',
  'ovn-pacemaker',
  'ovn-balancer',
  'postgres',
].map((recipe) => `faults-${recipe}`);
const repeats = ['rounds', 'kill-lxd-upgrade', 'kill-machines', 'microovn-failure'];
/** No sample has time for these. */
const tooLong = ['on-machines', 'on-hosts', 'on-host-machines', 'large-lab', 'vm-contract', 'jumps'];

/** Files below `test/endurance/` that do not run. A sample has walkthroughs, the faults of one recipe, and one file that kills or repeats. */
export function leftOut(sample = seed, point = process.env['KILL_POINT']): readonly string[] {
  const files = (names: readonly string[]) => names.map((name) => `${name}.test.ts`);
  if (point !== undefined) return files([...faults, ...repeats, ...tooLong, 'walkthroughs']);
  if (sample === undefined) return [];
  const allButOne = (names: readonly string[]) =>
    names.toSorted((a, b) => drawn(sample, a) - drawn(sample, b)).slice(1);
  return files([...allButOne(faults), ...allButOne([...kills, ...repeats]), ...tooLong]);
}
