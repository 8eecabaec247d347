import { expect } from 'vitest';
import { LabLogReader } from '../../electron/features/logs/watch-logs.ts';
import { recipes } from '../../electron/products/index.ts';
import type { OpenLab } from './recipe-suite-lab.ts';

/**
 * Checks that all logs of a lab can be read, and that every node and every log file has lines from the last hour.
 * @param empty the log files and nodes that have no lines in a healthy lab
 */
export async function expectLogs({ engine, labs, name, nodes }: OpenLab, empty: readonly string[] = []): Promise<void> {
  const logs = new LabLogReader({ engine, labs, recipes }, { lab: name });
  const { lines, files, notes } = await logs.poll(new AbortController().signal);
  const timed = lines.filter(({ at, untimed }) => untimed !== true && Math.abs(Date.now() - at) < 3_600_000);
  expect(notes).toEqual([]);
  expect(new Set(timed.map(({ node }) => node))).toEqual(
    new Set((await nodes()).filter((node) => !empty.includes(node))),
  );
  expect(files.filter((file) => !empty.includes(file) && !timed.some((line) => line.file === file))).toEqual([]);
}
