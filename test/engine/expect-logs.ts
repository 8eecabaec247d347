import { expect } from 'vitest';
import { LabLogs } from '../../electron/features/logs/watch-logs.ts';
import { recipes } from '../../electron/products/index.ts';
import type { OpenLab } from './recipe-suite-lab.ts';

/**
 * Every node has lines in its logs, all can be read, and their times are those of the last hour.
 * @param empty logs of the recipe, and nodes, that have no lines in a healthy lab
 */
export async function expectLogs({ engine, labs, name, nodes }: OpenLab, empty: readonly string[] = []): Promise<void> {
  const logs = new LabLogs({ engine, labs, recipes }, { lab: name });
  const { lines, files, notes } = await logs.look(new AbortController().signal);
  const timed = lines.filter(({ at, untimed }) => untimed !== true && Math.abs(Date.now() - at) < 3_600_000);
  expect(notes).toEqual([]);
  expect(new Set(timed.map(({ node }) => node))).toEqual(
    new Set((await nodes()).filter((node) => !empty.includes(node))),
  );
  expect(files.filter((file) => !empty.includes(file) && !timed.some((line) => line.file === file))).toEqual([]);
}
