import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { RecipeTestResult } from '../../../../shared/model/recipe-folder.ts';
import { RecipeTestResults } from './test-results.ts';

const hash = 'a'.repeat(64);
const resultOf = (passed: boolean, scope: RecipeTestResult['scope']) => ({
  passed,
  scope,
  endedAt: 1,
  cases: 1,
  failed: [],
  warnings: [],
});

/** @param released what a released version has stored with the approvals */
function open(...released: RecipeTestResult[]): RecipeTestResults {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-tests-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const records = { approvals: [], trusted: [], tests: released.map((result) => ({ hash, result })) };
  return new RecipeTestResults(join(folder, 'drills.jsonl'), { readRecords: () => records });
}

it.for([
  [true, 'full', true, 'quick', 'true full'],
  [true, 'full', false, 'part', 'false part'],
  [false, 'full', true, 'part', 'false full'],
  [false, 'quick', true, 'full', 'true full'],
] as const)('after %s %s, %s %s leaves %s', async ([passed, scope, passedNow, scopeNow, kept]) => {
  const own = open();
  await own.store(hash, resultOf(passed, scope));
  for (const results of [own, open(resultOf(passed, scope))]) {
    await results.store(hash, resultOf(passedNow, scopeNow));
    expect(`${results.find(hash)?.passed} ${results.find(hash)?.scope}`).toBe(kept);
  }
});
