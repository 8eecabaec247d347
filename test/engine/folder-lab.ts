import { afterAll, beforeAll, expect } from 'vitest';
import type { ExperimentReport } from '../../shared/model/experiment.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { commandOf } from '../../shared/verdict/remedy.ts';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { run, seen } from '../endurance/place-suite.ts';
import { buildCli, quorate } from './quorate.ts';
import { inNode, rowCommands } from './recipe-rows.ts';

/**
 * A lab of a shipped recipe folder for the tests of one file, through the command line. The tests deploy it, and it is
 * destroyed after them.
 */
export function folderLab(recipe: string, purpose: string) {
  const name = `${recipe}-${purpose}-${process.pid}`;
  const { write, read } = rowCommands(recipe);
  beforeAll(buildCli, 300_000);
  afterAll(() => quorate('destroy', name, '--yes'), 120_000);
  return {
    name,
    /** Runs a verb with the name of the lab, which must succeed. */
    do: (verb: string, ...words: readonly string[]) => run(...verb.split(' '), name, ...words),
    /** The same for one that the guard must refuse with these words. */
    refuses: async (why: string, verb: string, ...words: readonly string[]) => {
      const { exitCode, stderr } = await quorate(...verb.split(' '), name, ...words);
      expect([exitCode, stderr], `${verb} ${words.join(' ')}`).toEqual([
        2,
        expect.stringMatching(`Data would be lost.*${why}`),
      ]);
    },
    on: (node: string, line: string) => inNode(name, node, line),
    write: (node: string, row: string) => inNode(name, node, write(row)),
    rows: async (node: string) => (await inNode(name, node, read)).split(/\s+/).map((key) => key.replace('rows/', '')),
    /** Waits for a headline. */
    says: (headline: string) => seen(name, (view) => verdictOf(view, view.at).text === headline),
    healthy: () => seen(name, (view) => verdictOf(view, view.at).healthy),
    /** The names of etcd's voters, as etcd itself lists them. */
    voters: async (node: string) =>
      (await inNode(name, node, "etcdctl member list | awk -F', ' '$6 == \"false\" { print $3 }' | sort")).split('\n'),
    /** The report of an experiment, which ends with 1 if writes were lost. */
    experiment: async (id: string) => {
      const { stdout, stderr } = await quorate('experiment', name, id, '--json');
      expect(stdout, stderr).not.toBe('');
      return JSON.parse(stdout) as ExperimentReport;
    },
    /** Waits for a warning, and runs its first remedy. */
    followAdvice: async (code: string) => {
      const { warnings } = await seen(name, (view) => view.warnings.some((one) => one.code === code));
      const remedy = warnings.find((one) => one.code === code)?.remedies?.[0] ?? expect.fail(`${code} has no remedy.`);
      await run(...commandOf(name, remedy).split(' ').slice(1));
    },
  };
}

export const leaderIn = ({ databases }: LabView): string =>
  databases[0]?.replicas.find(({ leads, answers }) => leads === true && answers)?.node ?? 'no leader';
