import { amountShape } from '../../electron/lib/files/shape/values.ts';
import { recipeShape } from '../../electron/core/recipe-folders/format/keys.ts';
import { labFileShape } from '../../electron/core/requests/lab-keys.ts';
import { experimentShape } from '../../electron/features/trials/experiment/file/read-experiment.ts';
import { listLabFileActions, memberActions } from '../../shared/model/member-actions.ts';
import type { ActionInfo, RecipeInfo } from '../../shared/model/recipe.ts';
import { getNodeLimits, type Parameter } from '../../shared/model/request.ts';

const draft = 'https://json-schema.org/draft/2020-12/schema';

/** The JSON Schema of `recipe.yaml`. It does not know what names refer to. */
export const recipeSchema = {
  $schema: draft,
  title: 'Quorate recipe',
  description: 'A kind of lab, in a folder with its Dockerfile. File name: recipe.yaml',
  ...recipeShape.schema,
};

/** The JSON Schema of experiments. It offers the actions of these recipes. */
export function experimentSchema(recipes: readonly RecipeInfo[]): object {
  const actions = new Set(recipes.flatMap(({ actions }) => actions.map(({ id }) => id)));
  return {
    $schema: draft,
    title: 'Quorate experiment',
    description: 'A schedule of faults for a lab of Quorate. File name: *.experiment.yaml',
    ...experimentShape.schema,
    oneOf: [{ required: ['steps'] }, { required: ['seed'] }],
    dependentRequired: { faults: ['seed'] },
    $defs: { action: { enum: [...actions].toSorted() } },
  };
}

/** The JSON Schema of lab files. Settings and actions depend on the recipe in the file. */
export function labFileSchema(recipes: readonly RecipeInfo[]): object {
  const properties = labFileShape.schema['properties'] as Readonly<Record<string, object>>;
  const nameOrPath = '^([a-z][a-z0-9-]*$|\\.\\.?([/\\\\]|$)|/|[A-Za-z]:[/\\\\])';
  const anyOf = [{ enum: recipes.map(({ kind }) => kind) }, { pattern: nameOrPath }];
  return {
    $schema: draft,
    title: 'Quorate lab file',
    description: 'A lab for `quorate deploy FILE`. File name: *.quorate.yaml',
    ...labFileShape.schema,
    properties: { ...properties, recipe: { ...properties['recipe'], anyOf } },
    allOf: recipes.map((recipe) => ({
      if: { properties: { recipe: { const: recipe.kind } } },
      then: {
        properties: {
          nodes: { default: recipe.defaultNodes, maximum: getNodeLimits(recipe).max },
          settings: parametersSchema(recipe.parameters),
          then: followSchema(listLabFileActions(recipe)),
        },
      },
    })),
  };
}

function followSchema(actions: readonly ActionInfo[]): object {
  if (actions.length === 0) return { maxItems: 0 };
  return { items: { properties: { do: { enum: actions.map(({ id }) => id) } }, allOf: actions.map(actionSchema) } };
}

function actionSchema(action: ActionInfo): object {
  // Apart from a removal, a role such as `leader` can stand for the node.
  const node = { pattern: action.id === memberActions.remove.id ? '^node-[1-9][0-9]?$' : '^[a-z][a-z0-9-]*$' };
  return {
    if: { properties: { do: { const: action.id } } },
    then: {
      description: action.help,
      properties: { with: parametersSchema(action.parameters), on: action.on === 'node' ? node : false },
      ...(action.on === 'node' ? { required: ['on'] } : {}),
    },
  };
}

function parametersSchema(parameters: readonly Parameter[]): object {
  return {
    properties: Object.fromEntries(parameters.map((parameter) => [parameter.key, parameterSchema(parameter)])),
    additionalProperties: false,
  };
}

function parameterSchema(parameter: Parameter): object {
  const common = { title: parameter.title, description: parameter.help, default: parameter.default };
  switch (parameter.type) {
    case 'integer':
      return { ...common, ...amountShape(parameter).schema };
    case 'choice':
      return { ...common, enum: parameter.choices.map((choice) => choice.value) };
    case 'boolean':
      return { ...common, type: 'boolean' };
    case 'text':
      return { ...common, type: 'string', maxLength: parameter.max, ...(parameter.required ? { minLength: 1 } : {}) };
  }
}
