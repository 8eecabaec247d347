import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The released commits, oldest first. `test/fixtures/released/README.md` describes their recordings. */
export const releases = ['6e241ea', '57292c8', '19e4a0b2', 'ea21df4a'] as const;
export type Release = (typeof releases)[number];

export const recordingPath = (release: Release, name: string): string =>
  join(import.meta.dirname, '..', 'fixtures', 'released', release, name);

/** The lines of a recording. */
export function recorded<T>(release: Release, name: string): T[] {
  const lines = readFileSync(recordingPath(release, `${name}.jsonl`), 'utf8').trimEnd();
  return lines.split('\n').map((line) => JSON.parse(line) as T);
}

/** The lines of a recording that all releases have. */
export const ofAllReleases = <T extends object>(name: string) =>
  releases.flatMap((release) => recorded<T>(release, name).map((line) => ({ release, ...line })));

/** What a command printed with `--json`. JSON lines are a list. */
export interface Printed {
  readonly command: string;
  readonly recipe: string;
  /** What had gone wrong, e.g. `kill`. Missing if the lab was healthy. */
  readonly after?: string;
  readonly output: unknown;
}

/** What the releases printed for a healthy lab of a recipe. */
export const printedFor = (command: string, recipe: string): unknown[] =>
  ofAllReleases<Printed>('printed')
    .filter((one) => one.command === command && one.recipe === recipe && one.after === undefined)
    .map(({ output }) => output);
