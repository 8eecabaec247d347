import { loadavg } from 'node:os';
import { format, line, table, type Result } from './measure.ts';
import { allParts } from './parts.ts';

/**
 * Runs the parts that are named, or all. With `--check`, only checks the names. Exit codes: 1 a part failed, 2 an
 * unknown name.
 */
const words = process.argv.slice(2);
const named = words.filter((word) => word !== '--check');
const known = allParts.flatMap(({ names }) => names);
const unknown = named.filter((name) => !known.includes(name));
const say = (text: string) => process.stdout.write(`${text}\n`);
const load = () => `load average of the last minute: ${(loadavg()[0] ?? 0).toFixed(2)}`;

if (unknown.length > 0) {
  process.stderr.write(`The benchmark has no part named ${unknown.join(', ')}. Its parts: ${known.join(', ')}.\n`);
  process.exitCode = 2;
} else if (!words.includes('--check')) await bench(new Set(named.length > 0 ? named : known));

/** Runs the chosen parts and prints their results. A failing part is reported, and the others still run. */
async function bench(chosen: ReadonlySet<string>): Promise<void> {
  const results: Result[] = [];
  say(`Start, ${load()}`);
  for (const { names, run } of allParts) {
    const title = names.filter((name) => chosen.has(name)).join(', ');
    if (title === '') continue;
    const begun = performance.now();
    try {
      const found = await run(chosen);
      results.push(...found);
      say(`${title} (${format((performance.now() - begun) / 1000)} s)`);
      for (const result of found) say([`  ${line(result)}`, ...(result.where ?? [])].join('\n    '));
    } catch (error) {
      say(`${title} failed: ${error instanceof Error ? error.stack : String(error)}`);
      process.exitCode = 1;
    }
  }
  say(`End, ${load()}\n\n${table(results)}`);
}
