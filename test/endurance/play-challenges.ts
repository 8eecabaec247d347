import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { taskKey, tasksOf } from '../../electron/features/challenges/choose.ts';
import { levels, type Level } from '../../shared/model/challenge.ts';
import type { Challenge, Inspection } from '../../shared/public/index.ts';
import { answer, buildCli, cli, ownState, quorate } from '../engine/quorate.ts';
import { sampled } from '../runner/sample.ts';
import { subjectNamed, subjectNames } from '../troubles/subjects.ts';

/**
 * Seconds in which a challenge must not solve itself. After a restart, it is the time of a failover if that is longer.
 */
const idle = 15;

/** Runs a line of a hint, as a learner's shell does. */
export const typeLine = (line: string) =>
  promisify(execFile)('sh', ['-c', `quorate() { "$NODE" "$CLI" "$@" </dev/null; }; ${line}`], {
    env: { ...process.env, ...ownState, NODE: process.execPath, CLI: cli },
    timeout: 300_000,
  });

/** The result of `challenge check`, with its exit code. */
export async function check(lab: string): Promise<Challenge & { exitCode: number }> {
  const { exitCode, stdout, stderr } = await quorate('challenge', 'check', lab, '--json');
  expect(exitCode, stderr).toBeLessThan(2);
  return { ...(JSON.parse(stdout) as Challenge), exitCode };
}

/** A lab that could not be set up is gone already. */
export async function destroy(lab: string): Promise<void> {
  const { exitCode, stderr } = await quorate('destroy', lab);
  if (!stderr.includes('There is no lab')) expect(exitCode, stderr).toBe(0);
}

const challengesOf = (recipe: string, level: Level) =>
  tasksOf(subjectNamed(recipe).troubles)[level].map((task, seed) => ({ recipe, level, seed, task }));

/** A sample has one challenge of each level. The cases stage the same troubles, and the replay checks their hints. */
const chosenChallenges = levels.flatMap((level) =>
  sampled(
    level,
    subjectNames.flatMap((recipe) => challengesOf(recipe, level)),
    ({ recipe, task }) => `${recipe} ${taskKey(task)}`,
  ),
);

/** A test for each challenge of a recipe. */
export function playChallenges(name: string): void {
  const failover = subjectNamed(name).tested.canary!.failover;
  const own = chosenChallenges.filter(({ recipe }) => recipe === name);
  if (own.length === 0) return test.skip(`the sample has no challenge of ${name}`);
  beforeAll(buildCli, 300_000);
  for (const { level, seed, task } of own)
    test(`${name}, ${level}: ${taskKey(task)}`, { timeout: 600_000, tags: ['independent'] }, async () => {
      const lab = `play-${level}-${seed}-${process.pid}`;
      onTestFinished(() => destroy(lab), 120_000);
      await answer('challenge', name, '--name', lab, '--level', level, '--seed', String(seed));
      expect(await check(lab), 'at the start').toMatchObject({ exitCode: 1, state: 'running' });
      expect(await answer<Inspection>('inspect', lab)).toMatchObject({
        verdict: { mark: 'todo', healthy: false },
        warnings: [{ code: 'challenge/running' }],
        repairs: [],
        databases: [],
      });

      if (level !== 'easy') await typeLine(`quorate restart ${lab} --force`);
      await sleep((level === 'easy' ? idle : Math.max(idle, failover)) * 1000);
      expect(await check(lab), level === 'easy' ? 'after waiting' : 'after a restart').toMatchObject({ exitCode: 1 });

      await answer('challenge', 'hint', lab);
      await answer('challenge', 'hint', lab);
      const { hints, report } = await answer<Challenge>('challenge', 'hint', lab);
      const told = [report, ...hints.flatMap(({ lines }) => lines)].join('\n');
      if (process.env['SHOW_HINTS'] !== undefined) process.stdout.write(`${lab}\n${told}\n\n`);
      for (const line of hints[2]!.lines) await typeLine(line);
      const until = Date.now() + (30 + failover) * 1000;
      let last = await check(lab);
      while (last.exitCode !== 0 && Date.now() < until) last = await check(lab);
      const unmet = last.goals.filter(({ isMet }) => isMet !== true);
      if (unmet.length > 0) await quorate('challenge', 'give-up', lab);
      expect(unmet, unmet.length === 0 ? '' : `${told}\n${(await quorate('inspect', lab)).stdout}`).toEqual([]);
      expect(last.state).toBe('solved');
      expect(taskKey(last.ending!.causes)).toBe(taskKey(task));
    });
}
