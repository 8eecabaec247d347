import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import type { ActionInfo } from '../../shared/model/recipe.ts';
import { memoryLimits, getNodeLimits, type Parameter } from '../../shared/model/request.ts';
import { code, linkTo, prose, table } from './markdown.ts';

/** Each recipe with its settings and actions. */
export function recipeBlocks(recipes: readonly Recipe[]): string[] {
  return [
    table(
      ['recipe', 'title', 'nodes', 'by default', 'memory of a node', 'nodes can be added and removed'],
      recipes.map(({ info: recipe }) => [
        linkTo(recipe.kind, code(recipe.kind)),
        recipe.title,
        `${getNodeLimits(recipe).min} to ${getNodeLimits(recipe).max}`,
        String(recipe.defaultNodes),
        `${recipe.memoryMiB ?? memoryLimits.default} MiB`,
        recipe.canResize ? 'yes' : 'no',
      ]),
    ),
    ...recipes.flatMap(section),
  ];
}

function section({ info, logs = [] }: Recipe): string[] {
  const { kind, purpose, summary, recreated, databases, parameters, actions } = info;
  const groups = [...new Set(actions.map(({ group }) => group))];
  return [
    `## ${kind}`,
    prose([purpose, summary, recreated].filter((text) => text !== undefined).join(' ')),
    `Ids of its databases: ${databases.map(({ id, title }) => `${code(id)} (${title})`).join(', ')}.`,
    logs.length === 0 ? '' : `Its logs: ${logs.map(({ name }) => code(name)).join(', ')}.`,
    parameters.length === 0 ? '' : `### Settings of ${kind}`,
    table(
      ['setting', 'values', 'default', 'meaning'],
      parameters.map((one) => [code(one.key), valuesOf(one), defaultOf(one), meaningOf(one)]),
    ),
    actions.length === 0 ? '' : `### Actions of ${kind}`,
    ...groups.flatMap((group) => [
      groups.length === 1 ? '' : `**${group}**`,
      actions
        .filter((action) => action.group === group)
        .flatMap(actionLines)
        .join('\n'),
    ]),
  ];
}

function actionLines({ id, on, title, help, whichNode, loses, where, parameters }: ActionInfo): string[] {
  return [
    `- ${code(on === 'node' ? `${id} NODE` : id)}: ${prose(`${title}. ${help}`)}`,
    ...(where === undefined ? [] : [`  - Needs a lab with ${code(`${where.setting}=${where.is}`)}.`]),
    ...(loses === undefined ? [] : [`  - Loses: ${prose(loses)}`]),
    ...(whichNode === undefined ? [] : [`  - \`NODE\`: ${prose(whichNode)}`]),
    ...parameters.map((one) => {
      const values = `${valuesOf(one)}; ${needsValue(one) ? 'required' : `default: ${defaultOf(one)}`}`;
      const meaning = one.help !== '' && help.includes(one.help) ? '' : meaningOf(one);
      return `  - ${code(one.key)} (${values})${meaning === '' ? '' : `: ${meaning}`}`;
    }),
  ];
}

const meaningOf = ({ key, title, help }: Parameter) =>
  prose(title.toLowerCase() === key.toLowerCase() ? help : `${title}. ${help}`).trim();

const needsValue = (parameter: Parameter) => 'required' in parameter && parameter.default === '';

const defaultOf = (parameter: Parameter) => (parameter.default === '' ? 'empty' : code(parameter.default));

function valuesOf(parameter: Parameter): string {
  switch (parameter.type) {
    case 'integer':
      return `${parameter.min} to ${parameter.max} ${parameter.unit}`.trim();
    case 'choice':
      return parameter.choices.map(({ value }) => (value === '' ? 'empty' : code(value))).join(', ');
    case 'boolean':
      return '`true`, `false`';
    case 'text':
      return parameter.lines === true ? 'lines of text' : 'text';
  }
}
