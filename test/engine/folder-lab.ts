import { afterAll, beforeAll, expect } from 'vitest';
import type { ExperimentReport } from '../../shared/model/experiment.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { formatRemedyCommand } from '../../shared/verdict/remedy.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { buildCli, quorate } from './quorate.ts';
import { retryInNode, getRowCommands } from './recipe-rows.ts';
import { expectSafety } from '../runner/safety.ts';

/**
 * Returns helpers that drive a lab of a shipped recipe folder through the command line, for the tests of one file. The
 * tests deploy the lab, and it is destroyed after them.
 */
export function setUpFolderLab(recipe: string, purpose: string) {
  const name = `${recipe}-${purpose}-${process.pid}`;
  const { write, read } = getRowCommands(recipe);
  beforeAll(buildCli, 300_000);
  afterAll(() => quorate('destroy', name, '--yes'), 120_000);
  return {
    name,
    /** Runs a `quorate` verb on the lab, and expects it to succeed. */
    do: (verb: string, ...args: readonly string[]) => expectQuorateSucceeds(...verb.split(' '), name, ...args),
    /**
     * Runs a verb on the lab, and expects the guard to refuse it because data would be lost, with `why` in its message.
     */
    refuses: async (why: string, verb: string, ...args: readonly string[]) => {
      const { exitCode, stderr } = await quorate(...verb.split(' '), name, ...args);
      expectSafety('lost-write', () => expect(exitCode, `${verb} ${args.join(' ')} was not refused`).not.toBe(0));
      expect([exitCode, stderr], `${verb} ${args.join(' ')}`).toEqual([
        2,
        expect.stringMatching(`Data would be lost.*${why}`),
      ]);
    },
    on: (node: string, line: string) => retryInNode(name, node, line),
    write: (node: string, row: string) => retryInNode(name, node, write(row)),
    rows: async (node: string) =>
      (await retryInNode(name, node, read)).split(/\s+/).map((key) => key.replace('rows/', '')),
    /** Waits until the lab has this headline. */
    says: (headline: string) => waitForInspectedView(name, (view) => computeVerdict(view, view.at).text === headline),
    healthy: () => waitForInspectedView(name, (view) => computeVerdict(view, view.at).healthy),
    /** Returns the names of etcd's voters, as etcd itself lists them. */
    voters: async (node: string) =>
      (await retryInNode(name, node, "etcdctl member list | awk -F', ' '$6 == \"false\" { print $3 }' | sort")).split(
        '\n',
      ),
    /** Runs an experiment and returns its report. The exit code is not checked, because it is 1 if writes were lost. */
    experiment: async (id: string) => {
      const { stdout, stderr } = await quorate('experiment', name, id, '--json');
      expect(stdout, stderr).not.toBe('');
      return JSON.parse(stdout) as ExperimentReport;
    },
    /** Waits for a warning, and runs its first remedy. */
    followAdvice: async (code: string) => {
      const { warnings } = await waitForInspectedView(name, (view) => view.warnings.some((one) => one.code === code));
      const remedy = warnings.find((one) => one.code === code)?.remedies?.[0] ?? expect.fail(`${code} has no remedy.`);
      await expectQuorateSucceeds(...formatRemedyCommand(name, remedy).split(' ').slice(1));
    },
  };
}

/** Returns the node of the first database's responding leader, or `no leader`. */
export const getLeaderNodeName = ({ databases }: LabView): string =>
  databases[0]?.replicas.find(({ leads, answers }) => leads === true && answers)?.node ?? 'no leader';
