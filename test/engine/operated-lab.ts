import { expect, onTestFinished } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { inspectWithCli, quorate } from './quorate.ts';
import { until } from './until.ts';
import { hasElections } from '../../shared/model/replication.ts';
import { getTally } from '../../shared/verdict/quorum.ts';
import { docker } from '../e2e/docker.ts';
import { markIfSplit } from './expect-safe.ts';
import { listAllowArguments } from './allow-needs.ts';

/** Runs the command line, expects exit code 0, and returns the trimmed stdout. */
export async function quorateOk(...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...args);
  expect(exitCode, `quorate ${args.join(' ')}\n${stderr}`).toBe(0);
  return stdout.trim();
}

/**
 * Deploys a lab for tests of operations such as upgrades and recovery, and returns helpers that drive it through the
 * command line. The lab is destroyed after the test.
 * @param args additional arguments of `quorate deploy`
 */
export async function deployOperatedLab(purpose: string, recipe: string, ...args: readonly string[]) {
  const name = `${purpose}-${process.pid}`;
  onTestFinished(async () => void (await quorate('destroy', name, '--yes')), 120_000);
  await quorateOk('deploy', recipe, '--name', name, ...listAllowArguments(recipe), ...args);
  const sh = (node: string, script: string) => quorate('exec', name, node, '--', 'bash', '-ec', script);
  const seen = (isExpected: (view: LabView) => boolean) => {
    let last: LabView | null = null;
    const poll = async () => (isExpected((last = await inspectWithCli(name))) ? last : null);
    const describeLast = () => last && [computeVerdict(last, Date.now()).text, last.warnings];
    return until(poll, describeLast, 90_000).catch((error: unknown) => {
      throw markIfSplit(error, last);
    });
  };
  const containers = async () =>
    (await docker('ps', '-aq', '--filter', `label=io.quorate.lab=${name}`)).split('\n').filter(Boolean).toSorted();
  return {
    name,
    containers,
    snapshots: async () =>
      (JSON.parse(await quorateOk('snapshot', 'list', name, '--json')) as { name: string }[]).map((one) => one.name),
    /** Runs the command line, and expects it to refuse and to leave all containers unchanged. */
    async refuses(why: RegExp, ...command: readonly string[]): Promise<void> {
      const before = await containers();
      expect(await quorate(...command)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(why) });
      expect(await containers()).toEqual(before);
    },
    async loseQuorum(...lost: readonly string[]): Promise<void> {
      for (const node of lost) await quorateOk('kill', name, node);
      await seen(({ databases }) => databases.filter(hasElections).every((one) => getTally(one).state === 'lost'));
    },
    sh,
    seen,
    green: () => seen((view) => computeVerdict(view, Date.now()).healthy && view.warnings.length === 0),
    /** Repeats a script on a node until it succeeds, and returns its output. */
    async read(node: string, script: string): Promise<string> {
      let last = '';
      const attempt = async () => {
        const { exitCode, stdout, stderr } = await sh(node, script);
        last = stderr;
        return exitCode === 0 ? stdout.trim() : null;
      };
      return until(attempt, () => last, 60_000);
    },
  };
}
