import { join } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { expect, it } from 'vitest';
import { labFileSchema, labFileSchemaPath } from './lab-file-schema.ts';
import { packageRoot } from '../package-root.ts';
import { quorateRecipes } from '../../test/fakes/quorate-recipes.ts';

it('the schema file is up to date (`vitest -u` writes it)', async () => {
  const path = join(packageRoot, labFileSchemaPath);
  const schema = labFileSchema(quorateRecipes.values().map((recipe) => recipe.info));
  const text = await format(JSON.stringify(schema), { ...(await resolveConfig(path)), filepath: path });
  await expect(text).toMatchFileSnapshot(path);
});
