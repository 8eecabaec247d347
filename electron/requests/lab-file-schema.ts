import { actionsToFollow, memberActions } from '../../shared/model/member-actions.ts';
import type { ActionInfo, RecipeInfo } from '../../shared/model/recipe.ts';
import { memoryLimits, nextLimit, nodeLimits, nodeLimitsOf, type Parameter } from '../../shared/model/request.ts';

/** Path of the schema in this project. Lab files refer to it in `# yaml-language-server: $schema=…`. */
export const labFileSchemaPath = 'resources/quorate.schema.json';

/**
 * JSON Schema (draft 2020-12) for lab files, so that editors can complete and check them. Generated from the
 * data that also validates lab files. The allowed settings depend on the recipe in the file.
 */
export function labFileSchema(recipes: readonly RecipeInfo[]): object {
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    title: 'Quorate lab file',
    description: 'A lab for `quorate deploy FILE`. File name: *.quorate.yaml',
    type: 'object',
    properties: {
      recipe: {
        description: 'The kind of lab: the name of a recipe, or the path of its folder, e.g. `./my-recipe`.',
        anyOf: [
          { enum: recipes.map((recipe) => recipe.kind) },
          { type: 'string', pattern: '^([a-z][a-z0-9-]*$|\\.\\.?([/\\\\]|$)|/|[A-Za-z]:[/\\\\])' },
        ],
      },
      name: {
        description: 'Name of the lab. Default: the next free name.',
        type: 'string',
        pattern: '^[a-z]([a-z0-9-]*[a-z0-9])?$',
        maxLength: 32,
      },
      on: {
        description:
          'Where the lab runs: `docker`, `podman`, a Docker context, `vm` or `incus:NAME`. Default: the engine that is found first.',
        type: 'string',
      },
      vm: { description: 'With `on: incus:NAME`: the nodes are virtual machines.', type: 'boolean' },
      nodes: {
        description: 'Number of nodes.',
        type: 'integer',
        minimum: nodeLimits.min,
        maximum: nodeLimits.max,
      },
      memoryMiB: {
        description: `Memory limit of each node in MiB. Default: the value of the recipe, or ${memoryLimits.default}.`,
        type: 'integer',
        minimum: memoryLimits.min,
        maximum: memoryLimits.max,
      },
      settings: { description: 'Settings of the recipe.', type: 'object' },
      then: {
        description: 'Actions to run one after another once the lab is healthy. They can also add and remove nodes.',
        type: 'array',
        maxItems: nextLimit,
        items: {
          type: 'object',
          properties: {
            do: { description: 'Id of the action.', type: 'string' },
            on: { description: 'The node, for actions that need one.', type: 'string' },
            with: { description: 'Settings of the action.', type: 'object' },
          },
          required: ['do'],
          additionalProperties: false,
        },
      },
    },
    required: ['recipe'],
    additionalProperties: false,
    allOf: recipes.map((recipe) => ({
      if: { properties: { recipe: { const: recipe.kind } } },
      then: {
        properties: {
          nodes: { default: recipe.defaultNodes, maximum: nodeLimitsOf(recipe).max },
          settings: parametersSchema(recipe.parameters),
          then: followSchema(actionsToFollow(recipe)),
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
      return { ...common, type: 'integer', minimum: parameter.min, maximum: parameter.max };
    case 'choice':
      return { ...common, enum: parameter.choices.map((choice) => choice.value) };
    case 'boolean':
      return { ...common, type: 'boolean' };
    case 'text':
      return { ...common, type: 'string', maxLength: parameter.max, ...(parameter.required ? { minLength: 1 } : {}) };
  }
}
