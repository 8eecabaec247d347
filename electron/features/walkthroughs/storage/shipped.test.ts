import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { explainUnsuitableLab, type Walkthrough } from '../../../../shared/walkthrough/walkthrough.ts';
import { createRecipeStore } from '../../../backend/all-recipes.ts';
import { parseCheckCondition } from '../checks/conditions.ts';
import { readWalkthrough } from '../parsing/read-walkthrough.ts';
import { canContinueInLab } from '../sessions.ts';
import { migrateProgress } from './shipped-progress.ts';
import { findNextInCourse, resolveWalkthroughPath, listShippedWalkthroughs, readWalkthroughText } from './shipped.ts';
import { listCommandBlocks, listStepChecks } from '../tasks.ts';
import { walkthroughCourse } from './course.ts';

const names = await listShippedWalkthroughs();
const recipes = createRecipeStore();

async function shipped(name: string): Promise<Walkthrough> {
  const { walkthrough, problems } = readWalkthrough(
    await readWalkthroughText(await resolveWalkthroughPath(name)),
    recipes,
  );
  expect(problems).toEqual([]);
  return walkthrough ?? expect.fail(`${name} cannot be read.`);
}

/** Returns the request of a lab of three nodes with the recipe's default settings. */
function buildDefaultRequest(recipe: string): LabRequest {
  const { parameters } = recipes.get(recipe)?.info ?? expect.fail(`There is no recipe ${recipe}.`);
  const settings = Object.fromEntries(parameters.map((parameter) => [parameter.key, parameter.default]));
  return { recipe, name: 'demo', nodes: 3, memoryMiB: 256, settings };
}

describe('the walkthroughs of Quorate', () => {
  it("begin with one that fits the README's first lab", async () => {
    expect(explainUnsuitableLab((await shipped('first-lab')).needs, buildDefaultRequest('microovn'))).toBeNull();
  });

  it('are all part of the course, which begins with the first lab', () => {
    expect(walkthroughCourse.flatMap((part) => part.names)).toEqual(names);
    expect(names[0]).toBe('first-lab');
    expect([...names, '/my/own.md'].map(findNextInCourse)).toEqual([...names.slice(1), null, null]);
  });

  it.each(names)('%s has a summary, says what it taught, and takes at most 15 minutes', async (name) => {
    const { summary, learned = [], minutes } = await shipped(name);
    expect(summary).not.toBe('');
    expect(learned.length).toBeGreaterThanOrEqual(2);
    expect(minutes).toBeLessThanOrEqual(15);
  });

  it.each(names)('%s has no step that wants two values of one field', async (name) => {
    for (const { blocks } of (await shipped(name)).steps) {
      const fields = listStepChecks(blocks).map(({ condition }) => {
        const read = parseCheckCondition(condition);
        return typeof read === 'string' || read.kind === 'command' ? condition : JSON.stringify(read.path);
      });
      expect(fields).toEqual([...new Set(fields)]);
    }
  });

  it('are suggested if a name is misspelt', async () => {
    await expect(resolveWalkthroughPath('frist-lab')).rejects.toMatchObject({ fix: 'Did you mean first-lab?' });
  });
});

describe('progress that a release has stored', () => {
  const path = new URL('../../../../test/fixtures/walkthroughs/released-steps.json', import.meta.url);
  const released = JSON.parse(readFileSync(path, 'utf8')) as Record<string, string[]>;

  it.each(Object.entries(released))('in %s names the same steps, and has every node', async (name, done) => {
    const { steps, find = {} } = await shipped(name);
    const at = done.length - 1;
    const now = migrateProgress(name, { lab: 'lab', step: done[at] ?? '', at, done, answers: {} });
    expect(now.done).toEqual(steps.slice(0, done.length).map(({ id }) => id));
    expect(now.step).toBe(steps[at]?.id);
    // A node that only steps of a later version mention is found when such a step begins.
    const releasedSteps = JSON.stringify(steps.slice(0, done.length));
    const neededNodes = Object.keys(find).filter((variable) => releasedSteps.includes(`$${variable}`));
    expect(Object.keys(now.found ?? {})).toEqual(expect.arrayContaining(neededNodes));
  });

  it('continues the first walkthrough in its former recipe, which has no program of MicroOVN', async () => {
    const walkthrough = await shipped('first-lab');
    expect(canContinueInLab('first-lab', walkthrough, buildDefaultRequest('ovn-raft'))).toBe(true);
    expect(canContinueInLab('first-lab', walkthrough, buildDefaultRequest('postgres'))).toBe(false);
    const commands = walkthrough.steps.flatMap(({ blocks }) => listCommandBlocks(blocks));
    expect(JSON.stringify(commands)).not.toContain('microovn');
  });

  it('loses only the answers to questions that were replaced, and never changes nodes that were found', () => {
    const answers = { 'how-many-nodes-can-it-lose-now.question-1': [0], 'look-around.question-1': [1] };
    const progress = { lab: 'lab', step: 'look-around', at: 0, done: [], answers, found: {} };
    expect(migrateProgress('first-lab', progress)).toEqual({ ...progress, answers: { 'look-around.question-1': [1] } });
  });
});
