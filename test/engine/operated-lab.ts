import { expect, onTestFinished } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { inspected, quorate } from './quorate.ts';
import { until } from './until.ts';
import { hasVotes } from '../../shared/model/database.ts';
import { tallyOf } from '../../shared/verdict/quorum.ts';
import { docker } from '../e2e/docker.ts';

/** Runs the command line, which has to succeed. Returns its output. */
export async function ok(...words: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await quorate(...words);
  expect(exitCode, `quorate ${words.join(' ')}\n${stderr}`).toBe(0);
  return stdout.trim();
}

/** A lab that is destroyed after the test. @param words of the deploy */
export async function operatedLab(purpose: string, recipe: string, ...words: readonly string[]) {
  const name = `${purpose}-${process.pid}`;
  onTestFinished(async () => void (await quorate('destroy', name, '--yes')), 120_000);
  await ok('deploy', recipe, '--name', name, ...words);
  const sh = (node: string, script: string) => quorate('exec', name, node, '--', 'bash', '-ec', script);
  const seen = (is: (view: LabView) => boolean) => {
    let last: unknown;
    const look = async () => {
      const view = await inspected(name);
      last = [verdictOf(view, Date.now()).text, view.warnings];
      return is(view) ? view : null;
    };
    return until(look, () => last, 90_000);
  };
  const containers = async () =>
    (await docker('ps', '-aq', '--filter', `label=io.quorate.lab=${name}`)).split('\n').filter(Boolean).toSorted();
  return {
    name,
    containers,
    snapshots: async () =>
      (JSON.parse(await ok('snapshot', 'list', name, '--json')) as { name: string }[]).map((one) => one.name),
    /** Runs the command line, which has to refuse and leave all containers as they are. */
    async refuses(why: RegExp, ...command: readonly string[]): Promise<void> {
      const before = await containers();
      expect(await quorate(...command)).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(why) });
      expect(await containers()).toEqual(before);
    },
    async loseQuorum(...lost: readonly string[]): Promise<void> {
      for (const node of lost) await ok('kill', name, node);
      await seen(({ databases }) => databases.filter(hasVotes).every((one) => tallyOf(one).state === 'lost'));
    },
    sh,
    seen,
    green: () => seen((view) => verdictOf(view, Date.now()).healthy && view.warnings.length === 0),
    /** The output of a script, which is repeated until it succeeds. */
    async read(node: string, script: string): Promise<string> {
      let last = '';
      const ask = async () => {
        const { exitCode, stdout, stderr } = await sh(node, script);
        last = stderr;
        return exitCode === 0 ? stdout.trim() : null;
      };
      return until(ask, () => last, 60_000);
    },
  };
}
