import type { RecipeReview } from '../../../shared/model/recipe-folder.ts';
import type { ActionInfo, SettingCondition } from '../../../shared/model/recipe.ts';
import type { Parameter } from '../../../shared/model/request.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { RecipeCard } from '../../../shared/model/recipe-card.ts';
import { databaseInfoKeys } from '../../core/public-json/database.ts';
import { fromModelKey, type JsonKeys } from '../../core/public-json/keys.ts';
import { recipeVersionKeys } from './labs.ts';
import { failureKeys } from './runs.ts';

// Each table here maps a key that `--json` prints to its type. `[…]` is a list, and a `flag` is either true or absent.
// `fromModelKey` reads the value from a key that has another name in the internal model.

/** The keys that `--json` prints for a parameter, i.e. a setting of a recipe or an option of an action. */
const parameterKeys: JsonKeys<Parameter, Json.Parameter> = {
  key: 'text',
  title: 'text',
  help: 'text',
  type: 'text',
  default: 'value',
  min: 'number',
  max: 'number',
  unit: 'text',
  choices: [{ value: 'text', title: 'text' }],
  lines: 'flag',
  required: 'flag',
  rare: 'flag',
};

const settingConditionKeys: JsonKeys<SettingCondition, Json.Where> = { setting: 'text', is: 'value' };

/** The keys that `--json` prints for an action of a recipe. */
export const actionKeys: JsonKeys<ActionInfo, Json.Action> = {
  id: 'text',
  title: 'text',
  help: 'text',
  group: 'text',
  on: 'text',
  whichNode: 'text',
  repairs: 'text',
  promotes: { ends: ['text'], also: 'text' },
  splits: 'flag',
  parameters: [parameterKeys],
  loses: 'text',
  where: settingConditionKeys,
};

/** The keys that `--json` prints for a recipe, with its settings and actions. */
export const recipeKeys: JsonKeys<RecipeCard, Json.Recipe> = {
  kind: 'text',
  title: 'text',
  purpose: 'text',
  recreated: 'text',
  summary: 'text',
  defaultNodes: 'number',
  maxNodes: 'number',
  tunnels: 'boolean',
  objects: 'boolean',
  memoryMiB: 'number',
  databases: [databaseInfoKeys],
  warnings: 'any',
  parameters: [parameterKeys],
  console: ['text'],
  asideConsole: fromModelKey('auxiliaryConsole', 'any'),
  connections: [{ title: 'text', port: 'value', commands: ['text'], where: settingConditionKeys }],
  entryRole: 'text',
  privileges: [{ text: 'text', overHost: 'flag', with: 'text' }],
  canResize: 'boolean',
  hasNetwork: 'flag',
  flows: fromModelKey('actions', [actionKeys]),
  documents: { title: 'text', help: 'text', none: 'text', where: settingConditionKeys },
  image: 'text',
  imageError: failureKeys,
  drills: { database: 'text' },
  version: recipeVersionKeys,
};

/** The keys that `quorate recipe show --json` prints. */
export const recipeReviewKeys: JsonKeys<RecipeReview, Json.RecipeReview> = {
  ...recipeVersionKeys,
  name: 'text',
  title: 'text',
  summary: 'text',
  approved: 'boolean',
  files: [{ path: 'text', bytes: 'number', text: 'text', change: 'text', difference: ['text'] }],
  partial: 'flag',
  privileges: [{ need: 'text', text: 'text', reason: 'text', level: 'text', allowed: 'flag', isNew: 'flag' }],
  earlier: { hash: 'text', removedFiles: ['text'] },
  replaces: 'text',
};
