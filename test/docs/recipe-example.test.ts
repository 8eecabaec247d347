import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { checkRecipeFile } from '../../electron/core/recipe-folders/format/check-recipe-file.ts';
import { checkDockerfile } from '../../electron/core/recipe-folders/storage/dockerfile.ts';

const read = (path: string) => readFileSync(join(packageRoot, path), 'utf8');
const page = read('docs/own-recipes.md');
const blocks = (language: string) =>
  [...page.matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\``, 'gm'))].map(([, text = '']) => text);
// A block that is not part of the example is marked `yml`.
const [start = '', standIns = '', ...rest] = blocks('yaml');

it('the blocks of docs/own-recipes.md add up to the example', () => {
  expect([start, ...rest].join('\n')).toBe(read('resources/recipe-examples/nats/recipe.yaml'));
  expect(blocks('dockerfile')).toEqual([read('resources/recipe-examples/nats/Dockerfile')]);
  expect(blocks('dockerfile').flatMap(checkDockerfile)).toEqual([]);
});

it('the recipe is valid whenever the page lets its reader deploy it', () => {
  const stages = [[standIns], ...rest.slice(1).map((_, index) => rest.slice(0, index + 2))];
  expect(stages.length).toBeGreaterThan(3);
  for (const stage of stages)
    expect(checkRecipeFile([start, ...stage].join('\n'))).toMatchObject({ problems: [], warnings: [] });
});
