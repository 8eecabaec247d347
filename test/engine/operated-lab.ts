import { expect, onTestFinished } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { inspected, quorate } from './quorate.ts';
import { until } from './until.ts';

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
  return {
    name,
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
