import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The released commits, oldest first. `test/fixtures/released/README.md` describes their recordings. */
export const releases = ['6e241ea', '57292c8', '19e4a0b2', 'ea21df4a', '68284824', '7ede9b109'] as const;
export type Release = (typeof releases)[number];

/** Returns the path of a file recorded from a release, for the backward compatibility tests. */
export const recordingPath = (release: Release, name: string): string =>
  join(import.meta.dirname, '..', 'fixtures', 'released', release, name);

/** Returns a recorded text in which the paths of the user's files lead to the release's folder `files/`. */
export const withRecordedFilePaths = (release: Release, text: string): string =>
  text.replaceAll('/home/user/', `${recordingPath(release, 'files').replaceAll('\\', '/')}/`);

/** Reads the JSON lines of a release's recording `NAME.jsonl`. */
export function readReleaseRecording<T>(release: Release, name: string): T[] {
  const lines = readFileSync(recordingPath(release, `${name}.jsonl`), 'utf8').trimEnd();
  return lines.split('\n').map((line) => JSON.parse(line) as T);
}

/** Reads the recording with this name from every release since `first`, and adds the release to each line. */
export const readAllReleaseRecordings = <T extends object>(name: string, first: Release = releases[0]) =>
  releases
    .slice(releases.indexOf(first))
    .flatMap((release) => readReleaseRecording<T>(release, name).map((line) => ({ release, ...line })));

/** What a command of a release printed with `--json`. Output in JSON Lines is stored as an array. */
export interface RecordedCommandOutput {
  readonly command: string;
  readonly recipe: string;
  /** What set the lab apart, e.g. `kill` or `zones`. Absent if it was healthy, and had the default settings. */
  readonly after?: string;
  readonly output: unknown;
}

/** Lists what a command printed in the releases for a healthy lab of this recipe. */
export const listReleasedOutputs = (command: string, recipe: string): unknown[] =>
  readAllReleaseRecordings<RecordedCommandOutput>('printed')
    .filter((one) => one.command === command && one.recipe === recipe && one.after === undefined)
    .map(({ output }) => output);
