import { recipeShape } from './keys.ts';

/** Path of the schema in this project. */
export const recipeSchemaPath = 'resources/recipe.schema.json';

/** JSON Schema (draft 2020-12) of `recipe.yaml`, so that editors can complete and check it. It does not know what names refer to. */
export const recipeSchema = {
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  title: 'Quorate recipe',
  description: 'A kind of lab, in a folder with its Dockerfile. File name: recipe.yaml',
  ...recipeShape.schema,
};
