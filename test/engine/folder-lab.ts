import { afterAll, beforeAll, expect } from 'vitest';
import type { ExperimentReport } from '../../shared/model/experiment.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { commandOf } from '../../shared/verdict/remedy.ts';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { run, seen } from '../endurance/place-suite.ts';
import { buildCli, quorate } from './quorate.ts';
import { inNode, rowCommands } from './recipe-rows.ts';

/**
 * Returns helpers that drive a lab of a shipped recipe folder through the command line, for the tests of one file. The
 * tests deploy the lab, and it is destroyed after them.
 */
export function folderLab(recipe: string, purpose: string) {
  const name = `${recipe}-${purpose}-${process.pid}`;
  const { write, read } = rowCommands(recipe);
  beforeAll(buildCli, 300_000);
  afterAll(() => quorate('destroy', name, '--yes'), 120_000);
  return {
    name,
    /** Runs a `quorate` verb on the lab, and expects it to succeed. */
    do: (verb: string, ...args: readonly string[]) => run(...verb.split(' '), name, ...args),
    /**
     * Runs a verb on the lab, and expects the guard to refuse it because data would be lost, with `why` in its message.
     */
    refuses: async (why: string, verb: string, ...args: readonly string[]) => {
      const { exitCode, stderr } = await quorate(...verb.split(' '), name, ...args);
      expect([exitCode, stderr], `${verb} ${args.join(' ')}`).toEqual([
        2,
        expect.stringMatching(`Data would be lost.*${why}`),
      ]);
    },
    on: (node: string, line: string) => inNode(name, node, line),
    write: (node: string, row: string) => inNode(name, node, write(row)),
    rows: async (node: string) => (await inNode(name, node, read)).split(/\s+/).map((key) => key.replace('rows/', '')),
    /** Waits until the lab has this headline. */
    says: (headline: string) => seen(name, (view) => verdictOf(view, view.at).text === headline),
    healthy: () => seen(name, (view) => verdictOf(view, view.at).healthy),
    /** Returns the names of etcd's voters, as etcd itself lists them. */
    voters: async (node: string) =>
      (await inNode(name, node, "etcdctl member list | awk -F', ' '$6 == \"false\" { print $3 }' | sort")).split('\n'),
    /** Runs an experiment and returns its report. The exit code is not checked, because it is 1 if writes were lost. */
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

/** Returns the node of the first database's responding leader, or `no leader`. */
export const leaderIn = ({ databases }: LabView): string =>
  databases[0]?.replicas.find(({ leads, answers }) => leads === true && answers)?.node ?? 'no leader';
