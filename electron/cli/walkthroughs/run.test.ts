import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { recipes } from '../../products/index.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import { toyRecipe } from '../../../test/fakes/runs/toy-recipe.ts';
import { ToyLab } from '../../../test/fakes/walkthroughs/toy-lab.ts';
import { runCommandLineInProcess } from '../../../test/fakes/cli/command-line.ts';

const known = recipes as Map<string, Recipe>;
beforeAll(() => void known.set('toy', toyRecipe));
afterAll(() => void known.delete('toy'));

/**
 * Runs `quorate walkthrough VERB` with a file that has one command on this node in line 9, and this check in line 13.
 */
async function walkthrough(verb: string, node = 'node-1', check = 'members.node-1') {
  const { client, engine, folder, typed } = await ToyLab.open();
  const file = join(folder, '10-toys.md');
  const step = `## Join\n\n\`\`\`bash ${node}\njoin\n\`\`\`\n\n- [ ] It is done \`${check}\`\n`;
  await writeFile(file, `---\ntitle: Toys\nminutes: 2\nrecipe: toy\n---\n\n${step}`);
  const call = (...asked: Parameters<typeof client.call>) =>
    asked[0] === 'engine.look' ? Promise.resolve({ state: 'ready' }) : client.call(...asked);
  const result = await runCommandLineInProcess(
    { client: { ...client, call }, engine },
    'walkthrough',
    verb,
    ...(verb === 'list' ? [] : [file]),
  );
  expect(result.error).toBeNull();
  expect((await engine.list()).nodes).toEqual([]);
  return { ...result, typed };
}

it('list prints each walkthrough with the progress', async () => {
  const { code, stdout } = await walkthrough('list');
  expect(code).toBe(0);
  expect(stdout).toMatch(/^NAME .*\ntoys +2 +toy +0 of 1 +Toys\n$/);
});

it('validate ends with 0 for a correct file, and runs nothing', async () => {
  const result = await walkthrough('validate');
  expect(result).toMatchObject({ code: 0, typed: [] });
  expect(result.stdout).toContain('No mistakes.');
});

it.each(['validate', 'run'])('%s ends with 2 and prints every mistake with its line', async (verb) => {
  const result = await walkthrough(verb, 'node-1 fials', 'member.node-1');
  expect(result).toMatchObject({ code: 2, typed: [] });
  expect(result.stdout).toMatch(/^10-toys\.md:9:/m);
  expect(result.stdout).toMatch(/^10-toys\.md:13:/m);
});

it('run ends with 0 if each check is open before its command and done after it', async () => {
  const result = await walkthrough('run');
  expect(result).toMatchObject({ code: 0, typed: ['node-1: join'] });
  expect(result.stdout).toMatch(/^✓ Join/);
});

it('run ends with 1 and names a check that was done too early', async () => {
  const { code, stdout } = await walkthrough('run', 'node-1', 'not members.node-2');
  expect(code).toBe(1);
  expect(stdout).toMatch(/^✗ Join.*\n10-toys\.md:13: /);
});

it('run asks about rights over the host before anything is created', async () => {
  const { folder } = await ToyLab.open();
  const file = join(folder, 'rights.md');
  const deploy = 'quorate deploy lxd --name $lab --replace --set instances=yes';
  await writeFile(file, `---\ntitle: A\nminutes: 1\nrecipe: lxd\n---\n## B\n\`\`\`quorate\n${deploy}\n\`\`\`\n`);
  const { error, stderr } = await runCommandLineInProcess({ client: {} }, 'walkthrough', 'run', file);
  expect(error).toMatchObject({ code: 'cancelled' });
  expect(stderr).toMatch(/WARNING.*\n.*SYS_ADMIN[^]*Allow it for this command\?/);
});
