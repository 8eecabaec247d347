import { isAbsolute, resolve } from 'node:path';
import * as v from 'valibot';
import { requireAmount } from '../../../shared/amounts/parse-amount.ts';
import { fromWireError, LabError, suggestValue } from '../../../shared/errors.ts';
import {
  memoryLimits,
  getNodeLimits,
  offersContainersAndVms,
  requestInput,
  type LabRequest,
  type RequestInput,
} from '../../../shared/model/request.ts';
import { findFreeName, findSimilarFreeName, suggestName, describeInvalidName } from '../../lib/names.ts';
import { ErrorCollector, joinErrors } from '../../lib/error-collector.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { collectSettings, truncateUserInput } from './read-settings.ts';
import { validateFollowUps, type RecipeRules } from './read-actions.ts';
import { findLabRecipe, type Catalogue } from '../recipes/catalogue.ts';
import { assertZonesMatchNodes, readZones } from './read-zones.ts';
import { noZone } from '../../../shared/model/zone-layout.ts';
import { collectConfig } from './read-config.ts';
import { collectData } from './read-data.ts';
import { readLayer } from '../layers/read-layer.ts';
import { pickLayer } from '../../../shared/model/layer.ts';
import { fillUserTexts } from '../../../shared/model/secret-markers.ts';
import { checkGivenSecrets, restoreMarkers } from './request-secrets.ts';

/** What is needed to validate a deploy request. */
export interface RequestContext {
  readonly recipes: Catalogue<RecipeRules>;
  /** The names of the existing labs. */
  readonly takenNames: readonly string[];
}

/**
 * Validates a deploy request, from a lab file, the command line or the app, and fills in all defaults. It checks, in
 * this order:
 * 1. The types of the values, and the recipe. An error here is thrown at once.
 * 2. Each value by itself.
 * 3. The recipe's own rules about the combination of values.
 * 4. The follow-up actions (`then`).
 *
 * Markers stay in the result, and those without a value in `secrets` are accepted.
 * @throws LabError 'input/invalid' | 'input/unknown' | 'input/taken' with `field`, the reason, and a fix if there is
 *   one. If several values are invalid, the further errors are in `others`
 */
export function readRequest(input: RequestInput, context: RequestContext): LabRequest {
  const parsed = v.safeParse(requestInput, input);
  if (!parsed.success) throw parsed.issues.map(toTypeError).reduce(joinErrors);
  const { secrets } = parsed.output;
  checkGivenSecrets(parsed.output, secrets);
  const {
    recipe: recipeName,
    recipeVersion,
    name,
    memoryMiB,
    settings,
    config,
    on,
    vm,
    then,
  } = fillUserTexts(parsed.output, secrets ?? {});
  const recipe = getRequestedRecipe({ recipe: recipeName, recipeVersion }, context);
  const { info } = recipe;
  const { kind } = info;
  const errors = new ErrorCollector();
  // If its function throws, `errors.attempt` records the error and returns its second argument as a placeholder, so
  // that validation continues and finds all errors.
  const request = {
    name: errors.attempt(
      () => (name === undefined ? findFreeName(kind, context.takenNames) : validateLabName(name, context.takenNames)),
      '',
    ),
    recipe: kind,
    ...(recipe.version === undefined ? {} : { recipeVersion: recipe.version }),
    ...collectNodesAndZones(parsed.output, info, errors),
    memoryMiB: errors.attempt(
      () => requireAmount(memoryMiB ?? info.memoryMiB ?? memoryLimits.default, memoryLimits, 'memoryMiB'),
      0,
    ),
    settings: collectSettings(settings ?? {}, info.parameters, errors),
    ...errors.attempt(() => readLayer(pickLayer(parsed.output)), {}),
    ...collectConfig(config, recipe, errors),
    ...errors.attempt(() => readEngineTarget(on, vm), {}),
  };
  const data = collectData({ data: parsed.output.data ?? [], settings: request.settings }, recipe, errors);
  const areValuesValid = errors.all.length === 0;
  const recipeErrors = new ErrorCollector();
  recipeErrors.attempt(() => recipe.check?.(request), undefined);
  // If a value was replaced with a placeholder, the recipe's check may find conflicts that are not real. An error
  // inside the text of one setting is reported anyway, since it does not depend on other values.
  for (const error of recipeErrors.all) {
    const isInsideOneSetting = error.at !== undefined;
    if (areValuesValid || isInsideOneSetting) errors.add(fromWireError(error));
  }
  // The checks of the recipe's actions could find such false conflicts too.
  const recipeWithoutChecks = { info };
  const followUps = validateFollowUps(then ?? [], areValuesValid ? recipe : recipeWithoutChecks, request, errors);
  errors.throwIfAny();
  const validRequest = { ...request, ...data, ...(followUps.length > 0 && { then: followUps }) };
  return secrets === undefined ? validRequest : { ...restoreMarkers(validRequest, parsed.output), secrets };
}

/** Reads the number of nodes and their zones, which imply that number. Errors are added to `errors`. */
function collectNodesAndZones(
  { nodes: nodesInput, zones: zonesInput }: RequestInput,
  info: RecipeRules['info'],
  errors: ErrorCollector,
): Pick<LabRequest, 'nodes' | 'zones'> {
  const bounds = { unit: '', ...getNodeLimits(info) };
  const zones = zonesInput === undefined ? null : errors.attempt(() => readZones(zonesInput, info), null);
  // If the number is unknown, continue with the maximum, so that no follow-up action is refused merely because of it.
  const impliedCount = zonesInput === undefined ? info.defaultNodes : (zones?.length ?? bounds.max);
  const nodes = errors.attempt(() => requireAmount(nodesInput ?? impliedCount, bounds, 'nodes'), null);
  if (nodes === null || zones === null) return { nodes: nodes ?? bounds.max };
  errors.attempt(() => assertZonesMatchNodes(zones, nodes), undefined);
  return zones.every((zone) => zone === noZone) ? { nodes } : { nodes, zones };
}

/**
 * Normalises the engine target (`on`) and the option `vm`, which asks for virtual machines. Unless another target is
 * given, they run on this computer, which the result expresses as `on: 'vm'` alone. Whether the target exists is
 * checked later, by `Runs`.
 */
function readEngineTarget(on: string | undefined, vm = false): Pick<LabRequest, 'on' | 'vm'> {
  if (!vm) return on === undefined ? {} : { on };
  if (on === undefined || on === 'vm') return { on: 'vm' };
  // An Incus cluster runs both containers and virtual machines, so the request has to keep `vm`.
  if (offersContainersAndVms(on)) return { on, vm };
  throw new LabError('input/invalid', `"${truncateUserInput(on)}" has no virtual machines.`, {
    field: 'vm',
    reason: 'no-machines',
    fix: 'They run on this computer (`--on vm`) and on Incus clusters (`--on incus:NAME --vm`).',
  });
}

/** Converts an issue of the schema check into an error: either an unknown key, or a value of the wrong type. */
function toTypeError(issue: v.BaseIssue<unknown>): LabError {
  const field = v.getDotPath(issue) ?? 'request';
  const isUnknownKey = issue.type === 'strict_object' && issue.expected === 'never';
  if (!isUnknownKey)
    return new LabError('input/invalid', `\`${field}\` has the wrong type: ${issue.message}`, { field });
  const fix =
    'Available options: recipe, name, nodes, zones, memoryMiB, settings, packages, layer, config, data, on, vm, then.';
  return new LabError('input/unknown', `There is no option \`${field}\`.`, { field, fix });
}

/** Looks up a recipe by name, ignoring case and Unicode width (full-width letters from East Asian keyboards). */
const getRecipeIgnoringCase = (name: string, recipes: RequestContext['recipes']): RecipeRules | undefined =>
  recipes.get(name.normalize('NFKC').toLowerCase());

/**
 * Returns the recipe that a deploy request names, in the requested version if there is one.
 * @throws LabError 'input/*'
 */
export function getRequestedRecipe(
  { recipe, recipeVersion }: Pick<RequestInput, 'recipe' | 'recipeVersion'>,
  context: Pick<RequestContext, 'recipes'>,
): RecipeRules {
  if (recipeVersion === undefined) return findRecipe(recipe, context);
  const recipeInVersion = findLabRecipe(context.recipes, { recipe, recipeVersion });
  if (recipeInVersion !== undefined) return recipeInVersion;
  throw new LabError(
    'input/unknown',
    `This version of the recipe "${truncateUserInput(recipe)}" is not on this machine.`,
    {
      field: 'recipe',
      fix: 'Deploy it from its folder.',
    },
  );
}

/**
 * Whether a recipe name is the path of a folder, such as `./nats`, `..`, `/srv/nats` or `C:\nats`. UNC paths
 * (`//host/share`) do not count, because a lab file or URL could otherwise make Windows log in to that host.
 */
export const isRecipePath = (name: string): boolean => /^(\.\.?([/\\]|$)|\/(?![/\\])|[a-z]:[/\\])/i.test(name);

/**
 * Loads a recipe folder. A relative path needs `baseDirectory`, the folder that it is relative to.
 * @throws LabError 'input/*'
 */
function loadRecipeFromFolder(path: string, { folders, baseDirectory }: RequestContext['recipes']): RecipeRules {
  if (folders !== undefined && (baseDirectory !== undefined || isAbsolute(path)))
    return folders.loadFromPath(resolve(baseDirectory ?? '', path));
  throw new LabError('input/unknown', `It is not known which folder "${truncateUserInput(path)}" is relative to.`, {
    field: 'recipe',
    fix: 'Add the recipe, and write its name here. Or pass this file to the command line, which knows its path.',
  });
}

/**
 * Returns the recipe with this name.
 * @param name the name of a recipe, or the path of its folder
 * @throws LabError 'input/unknown' with the most similar name; 'input/invalid' with the validation errors of a folder
 */
export function findRecipe(name: string, { recipes }: Pick<RequestContext, 'recipes'>): RecipeRules {
  if (isRecipePath(name)) return loadRecipeFromFolder(name, recipes);
  const recipe = getRecipeIgnoringCase(name, recipes);
  if (recipe !== undefined) return recipe;
  // A recipe that is listed, although the look-up returned nothing, could not be loaded.
  if ([...recipes.keys()].includes(name))
    throw new LabError('input/invalid', `Quorate's copy of the recipe "${name}" cannot be read.`, {
      field: 'recipe',
      fix: 'Add its folder again.',
    });
  const suggestion = didYouMean(name, [...recipes.keys()]);
  const availableRecipesText = `Available recipes: ${[...recipes.keys()].join(', ')}.`;
  throw new LabError('input/unknown', `There is no recipe "${truncateUserInput(name)}".`, {
    field: 'recipe',
    fix: suggestion === null ? availableRecipesText : `Did you mean ${suggestion}? ${availableRecipesText}`,
  });
}

/**
 * Returns a lab name if it is valid and not taken.
 * @throws LabError 'input/invalid' | 'input/taken', with a suggested name if there is one
 */
function validateLabName(name: string, takenNames: readonly string[]): string {
  const createInvalidNameError = (reason: string) => {
    const suggestion = suggestName(name);
    const fix =
      suggestion === null
        ? {}
        : suggestValue(takenNames.includes(suggestion) ? findSimilarFreeName(suggestion, takenNames) : suggestion);
    return new LabError('input/invalid', `"${truncateUserInput(name)}" is not a valid lab name: ${reason}.`, {
      field: 'name',
      ...fix,
    });
  };
  const reason = describeInvalidName(name);
  if (reason !== null) throw createInvalidNameError(reason);
  if (takenNames.includes(name)) {
    throw new LabError('input/taken', `A lab named ${name} already exists.`, {
      field: 'name',
      ...suggestValue(findSimilarFreeName(name, takenNames)),
    });
  }
  return name;
}
