import { resolve } from 'node:path';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import type { Parameter } from '../../../shared/model/request.ts';
import { findRecipe } from '../../core/requests/request.ts';
import { needEngine, note, print, type Cli } from '../cli.ts';
import { testWords } from './recipe-lines.ts';
import { lookAt } from '../recipes/approve.ts';
import { isPath } from '../recipes/recipe-path.ts';
import { shortHash } from '../../../shared/model/recipe-folder.ts';

const more = '`quorate recipes NAME` explains the settings and actions of a recipe.';

/** Prints the recipes with their settings, or one with the help of each. @throws LabError 'input/unknown' */
export async function recipes(cli: Cli, name?: string): Promise<void> {
  const cards = await cli.client.call('recipe.list', {});
  if (name === undefined) return print(cli, 'recipes', cards, () => [...cards.flatMap(recipeLines), '', more]);
  const { info } = findRecipe(isPath(name) ? resolve(name) : name, cli);
  const { kind } = info;
  const found = isPath(name) ? [{ ...info, image: 'unknown' as const }] : cards.filter((one) => one.kind === kind);
  for (const card of found)
    print(cli, 'recipe', card, () => [
      ...recipeLines({ ...card, parameters: [], actions: [] }),
      ...(card.parameters.length === 0 ? [] : ['', `Settings (\`quorate deploy ${isPath(name) ? name : kind}\`):`]),
      ...card.parameters.flatMap((one) => [...parameterLines([one]), `      ${one.help}`]),
      ...(card.actions.length === 0 ? [] : ['', 'Actions (`quorate do LAB ACTION`):']),
      ...card.actions.flatMap((action) => actionLines(action).map((line) => `  ${line}`)),
    ]);
}

/** Prints the commands that deploy a lab, or a recipe's default lab, as a shell script. */
export async function script(cli: Cli, target: string): Promise<void> {
  // Also needed for a recipe, because the script contains the commands of the installed engine.
  await needEngine(cli);
  const review = isPath(target) ? await lookAt(cli, target) : null;
  const named = [...cli.recipes.keys()].includes(target) ? { recipe: target } : { lab: target };
  const result = await cli.client.call(
    'lab.script',
    review ? { recipe: review.name, recipeVersion: review.hash } : named,
  );
  if (review?.approved === false)
    note(cli, `warning: You have not approved ${review.name}. Read the script before you run it.`);
  print(cli, 'script', result, () => [result.script.trimEnd()]);
}

function recipeLines(card: RecipeCard): string[] {
  return [
    `${card.kind}: ${card.title}, ${card.defaultNodes} nodes`,
    ...card.summary.split('\n').map((line) => `  ${line}`),
    ...versionLines(card),
    ...parameterLines(card.parameters),
    ...(card.actions.length === 0
      ? []
      : [
          '  Actions (`quorate do LAB ACTION`):',
          ...card.actions.map((action) => `    ${usageOf(action)}  ${action.title}`),
        ]),
  ];
}

function versionLines({ version }: RecipeCard): string[] {
  if (version === undefined || version.origin === 'shipped') return [];
  const from = version.folder === undefined ? '' : ` from ${version.folder}`;
  return [`  Added by you${from}. Version ${shortHash(version.hash)} ${testWords(version)}.`];
}

/** An action with its usage, description and settings. */
export function actionLines(action: ActionInfo): string[] {
  return [
    `${usageOf(action)}  ${action.title}`,
    `    ${action.help}`,
    ...parameterLines(action.parameters).map((line) => `  ${line}`),
    ...(action.loses === undefined ? [] : [`    Loses: ${action.loses}`]),
  ];
}

/** The arguments for an action after `quorate do LAB`. */
const usageOf = (action: ActionInfo) =>
  `${action.id}${action.on !== 'node' ? '' : action.forAll === undefined ? ' NODE' : ' [NODE]'}`;

/** A line for each setting, in the form in which it is typed. */
function parameterLines(parameters: readonly Parameter[]): string[] {
  return parameters.map(
    (parameter) =>
      `  --set ${parameter.key}=${valuesOf(parameter)}  ${parameter.title === parameter.key ? parameter.help.split(/(?<=\.) /)[0] : parameter.title}`,
  );
}

function valuesOf(parameter: Parameter): string {
  switch (parameter.type) {
    case 'integer':
      return `${parameter.min}..${parameter.max}${parameter.unit === '' ? '' : ` ${parameter.unit}`} (${parameter.default})`;
    case 'choice':
      return `${parameter.choices.map(({ value }) => value).join('|')} (${parameter.default})`;
    case 'boolean':
      return `true|false (${parameter.default})`;
    case 'text':
      return `text (${JSON.stringify(parameter.default)})`;
  }
}
