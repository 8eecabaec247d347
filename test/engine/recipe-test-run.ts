import { cp, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { TestReport } from '../../electron/features/trials/recipe-test/report.ts';
import type { RecipeReview } from '../../shared/model/recipe-folder.ts';
import { quorateJson, startQuorate } from './quorate.ts';
import { listAllowArguments } from './allow-needs.ts';

/** Runs `quorate recipe test` without a timeout. Returns its exit code, stderr, and a line for each failed check. */
export async function runRecipeTestCommand(...args: readonly string[]) {
  const options = [...listAllowArguments(args[0] ?? ''), '--yes', '--json'];
  const { exitCode, stdout, stderr } = await startQuorate(['recipe', 'test', ...args, ...options]).ended;
  const report = JSON.parse(stdout) as TestReport;
  expect(report.cases, stderr).toBeDefined();
  const failed = report.cases.flatMap(({ id, checks }) =>
    checks
      .filter(({ result }) => result === 'failed')
      .map((one) => `${id} | ${one.what} | ${one.claimed} | ${one.happened}`),
  );
  return { exitCode, stderr, failed };
}

/** Returns the stored test result of a recipe's current version. */
export const readRecipeTestRecord = async (recipe: string) =>
  (await quorateJson<RecipeReview>('recipe', 'show', recipe)).test;

/** Runs the full test of a shipped recipe, and expects it to pass and its result to be stored. */
export async function expectFullPass(recipe: string): Promise<void> {
  const startedAt = Date.now();
  const { exitCode, stderr, failed } = await runRecipeTestCommand(recipe);
  expect({ exitCode, failed }, stderr).toEqual({ exitCode: 0, failed: [] });
  const record = await readRecipeTestRecord(recipe);
  expect(record).toMatchObject({ passed: true, scope: 'full' });
  expect(record?.endedAt).toBeGreaterThan(startedAt);
}

/** Runs a recipe's test, or only the named cases, and expects it to pass. */
export async function expectRecipeTestPasses(recipe: string, ...only: readonly string[]): Promise<void> {
  const { exitCode, stderr, failed } = await runRecipeTestCommand(recipe, ...only.flatMap((name) => ['--only', name]));
  expect({ exitCode, failed }, stderr).toEqual({ exitCode: 0, failed: [] });
}

/**
 * Copies a shipped recipe to a new temporary folder, replaces `from` with `to` in its `recipe.yaml`, and renames it to
 * `changed-<recipe>`. Returns the folder.
 */
export async function copyRecipeWithChange(recipe: string, from: string | RegExp, to: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-changed-'));
  await cp(join(import.meta.dirname, '..', '..', 'resources', 'recipes', recipe), folder, { recursive: true });
  const path = join(folder, 'recipe.yaml');
  const text = await readFile(path, 'utf8');
  const changed = text.replace(from, () => to);
  expect(changed, `${recipe} has no ${String(from)}`).not.toBe(text);
  await writeFile(path, changed.replace(/^name: .*/m, `name: changed-${recipe}`));
  return folder;
}
