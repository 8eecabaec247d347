import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { getTaskKey, listChallengeTasks } from '../../electron/features/challenges/choose.ts';
import { challengeLevels, type ChallengeLevel } from '../../shared/model/challenge.ts';
import type { Challenge, Inspection } from '../../shared/public/index.ts';
import { quorateJson, buildCli, cli, testStateEnvironment, quorate } from '../engine/quorate.ts';
import { sampleChoices } from '../runner/sample.ts';
import { getRecipeSubject, subjectNames } from '../troubles/subjects.ts';
import { listAllowArguments } from '../engine/allow-needs.ts';

/**
 * How long the test waits to check that a challenge does not solve itself. After a restart, it waits for the recipe's
 * failover time if that is longer.
 */
const idleSeconds = 15;

/** Runs one line of a hint in a shell, as a learner would. */
export const typeLine = (line: string) =>
  promisify(execFile)('sh', ['-c', `quorate() { "$NODE" "$CLI" "$@" </dev/null; }; ${line}`], {
    env: { ...process.env, ...testStateEnvironment, NODE: process.execPath, CLI: cli },
    timeout: 300_000,
  });

/** Runs `quorate challenge check`, and returns its result with the exit code. */
export async function runChallengeCheck(lab: string): Promise<Challenge & { exitCode: number }> {
  const { exitCode, stdout, stderr } = await quorate('challenge', 'check', lab, '--json');
  expect(exitCode, stderr).toBeLessThan(2);
  return { ...(JSON.parse(stdout) as Challenge), exitCode };
}

/** Destroys a challenge's lab. A missing lab is accepted, because a lab whose setup failed has already been removed. */
export async function destroyChallengeLab(lab: string): Promise<void> {
  const { exitCode, stderr } = await quorate('destroy', lab);
  if (!stderr.includes('There is no lab')) expect(exitCode, stderr).toBe(0);
}

const listChallenges = (recipe: string, level: ChallengeLevel) =>
  listChallengeTasks(getRecipeSubject(recipe).troubles)[level].map((task, seed) => ({ recipe, level, seed, task }));

/**
 * The challenges to play. A sampled test run plays only one per level, because the trouble test cases stage the same
 * troubles, and the replay tests check their hints.
 */
const chosenChallenges = challengeLevels.flatMap((level) =>
  sampleChoices(
    level,
    subjectNames.flatMap((recipe) => listChallenges(recipe, level)),
    ({ recipe, task }) => `${recipe} ${getTaskKey(task)}`,
  ),
);

/**
 * Registers a test for each chosen challenge of a recipe. It checks that the challenge does not solve itself, and that
 * the commands of the third hint, its model repair, solve it.
 */
export function playChallenges(name: string): void {
  const failoverSeconds = getRecipeSubject(name).recipeUnderTest.canary!.failover;
  const recipeChallenges = chosenChallenges.filter(({ recipe }) => recipe === name);
  if (recipeChallenges.length === 0) return test.skip(`the sample has no challenge of ${name}`);
  beforeAll(buildCli, 300_000);
  for (const { level, seed, task } of recipeChallenges)
    test(`${name}, ${level}: ${getTaskKey(task)}`, { timeout: 900_000, tags: ['independent'] }, async () => {
      const lab = `play-${level}-${seed}-${process.pid}`;
      onTestFinished(() => destroyChallengeLab(lab), 120_000);
      const options = ['--name', lab, '--level', level, '--seed', String(seed), ...listAllowArguments(name)];
      await quorateJson('challenge', name, ...options);
      expect(await runChallengeCheck(lab), 'at the start').toMatchObject({ exitCode: 1, state: 'running' });
      expect(await quorateJson<Inspection>('inspect', lab)).toMatchObject({
        verdict: { mark: 'todo', healthy: false },
        warnings: [{ code: 'challenge/running' }],
        repairs: [],
        databases: [],
      });

      if (level !== 'easy') await typeLine(`quorate restart ${lab} --force`);
      await sleep((level === 'easy' ? idleSeconds : Math.max(idleSeconds, failoverSeconds)) * 1000);
      expect(await runChallengeCheck(lab), level === 'easy' ? 'after waiting' : 'after a restart').toMatchObject({
        exitCode: 1,
      });

      await quorateJson('challenge', 'hint', lab);
      await quorateJson('challenge', 'hint', lab);
      const { hints, report } = await quorateJson<Challenge>('challenge', 'hint', lab);
      const hintText = [report, ...hints.flatMap(({ lines }) => lines)].join('\n');
      if (process.env['SHOW_HINTS'] !== undefined) process.stdout.write(`${lab}\n${hintText}\n\n`);
      for (const line of hints[2]!.lines) await typeLine(line);
      const deadlineAt = Date.now() + (30 + failoverSeconds) * 1000;
      let last = await runChallengeCheck(lab);
      while (last.exitCode !== 0 && Date.now() < deadlineAt) last = await runChallengeCheck(lab);
      const unmet = last.goals.filter(({ isMet }) => isMet !== true);
      if (unmet.length > 0) await quorate('challenge', 'give-up', lab);
      expect(unmet, unmet.length === 0 ? '' : `${hintText}\n${(await quorate('inspect', lab)).stdout}`).toEqual([]);
      expect(last.state).toBe('solved');
      expect(getTaskKey(last.ending!.causes)).toBe(getTaskKey(task));
    });
}
