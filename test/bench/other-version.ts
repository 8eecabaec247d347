import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { quorate, run, timed } from './commands.ts';
import { compare, type Result } from './measure.ts';

/** The path of another version's `dist/cli.js`, which some parts measure side by side with this version. */
export const otherCliPath = process.env['QUORATE_BENCH_OTHER'];

/** Calls `use` with the command line of the other version. Returns no result if there is no other version. */
export async function withOtherVersion(use: (other: typeof quorate) => Promise<Result>): Promise<Result[]> {
  const path = otherCliPath;
  if (path === undefined) return [];
  // In one cache folder, each version would replace the compiled code of the other.
  const cache = mkdtempSync(join(tmpdir(), 'quorate-bench-'));
  try {
    return [await use((...words) => run(process.execPath, [path, ...words], { XDG_CACHE_HOME: cache }))];
  } finally {
    rmSync(cache, { recursive: true });
  }
}

/** Compares the time of a command with that of the other version, on the same labs. */
export const compareWithOtherVersion = (words: readonly string[], rounds: number): Promise<Result[]> =>
  withOtherVersion((other) =>
    compare({
      name: `quorate ${words[0]}, against the other version`,
      unit: 'ms',
      rounds,
      bar: 1,
      subject: () => timed(() => quorate(...words)),
      reference: () => timed(() => other(...words)),
    }),
  );
