import { dirname, resolve } from 'node:path';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { LabError } from '../../../shared/errors.ts';
import { openNetworkPrivilege } from '../../../shared/model/open-network.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import { combineValidationErrors, type ValidationError } from '../../lib/files/validation-errors.ts';
import { readTextFile } from '../../lib/files/read-text-file.ts';
import { parseBooleanWord } from '../../lib/files/typed-values.ts';
import { flattenErrors } from '../../lib/error-collector.ts';
import { checkLabFile, readLabFile } from '../../core/requests/lab-file.ts';
import { printNote, type CliContext } from '../cli.ts';
import { reviewRecipeFolder } from '../recipes/approve.ts';
import { isExistingDirectory, isPathArgument, isRecipeFolder } from '../recipes/recipe-path.ts';
import { withBaseDirectory } from '../../core/recipes/catalogue.ts';
import { isRecipePath } from '../../core/requests/request.ts';
import type { RecipeReview } from '../../../shared/model/recipe-folder.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';
import { withAbsolutePaths } from '../../core/requests/lab-paths.ts';
import { askForSecrets, readSecretOptions, type SecretOptions } from './secret-options.ts';
import type { SecretValues } from '../../../shared/model/secret-markers.ts';

/** The options of `quorate deploy` that describe the lab. */
export interface DeployInputOptions extends SecretOptions {
  readonly name?: string;
  readonly nodes?: string;
  readonly zones?: string;
  readonly memory?: string;
  readonly on?: string;
  readonly vm?: true;
  /** The values of `--set`, each as `key=value`. */
  readonly set: readonly string[];
  /** The values of `--set-file`, each as `key=path`. */
  readonly setFile: readonly string[];
  /** These three add to the lists and to the map of a lab file. `config` has each value as `key=value`. */
  readonly package?: readonly string[];
  readonly data?: readonly string[];
  readonly config?: readonly string[];
  readonly layer?: string;
  /** Set if markers may stay without a value, because the lab exists. Otherwise the user is asked for them. */
  readonly acceptsMarkers?: true;
}

/** The deploy request that the arguments of `quorate deploy` describe. */
export interface DeployInput {
  /** The request for the backend. A recipe folder is identified by the hash that it had when it was read. */
  readonly input: RequestInput;
  /**
   * The review of the recipe folder (its name, hash, files and privileges), or null if the recipe was not given as a
   * folder.
   */
  readonly review: RecipeReview | null;
  /** The privileges that the user's own `--set` turns on, by their names in `--allow`. Typing that is consent. */
  readonly typedNeeds: readonly string[];
  /** Adds the file and line to an error of the backend, if the cause of the error is in a file. */
  addErrorLocation(error: unknown): unknown;
}

/**
 * Builds a deploy request from the argument of `quorate deploy`, and from the options, which override a lab file.
 * @param target a recipe name (`postgres`), the path of a recipe folder (`./my-recipe`), or the path of a lab file
 *   (`lab.yaml`). A lab file in turn gives its recipe as a name, or as a path relative to that file
 * @param pinRecipeVersion may add a version of the recipe to the input before it is validated
 * @throws LabError 'input/*' with all validation errors of the lab file or recipe folder
 */
export async function readDeployInput(
  cli: CliContext,
  target: string,
  options: DeployInputOptions,
  pinRecipeVersion = (input: RequestInput) => Promise.resolve(input),
): Promise<DeployInput> {
  const targetKind = classifyTarget(cli, target);
  const labFilePath = targetKind === 'lab-file' ? target : null;
  const baseFolder = resolve(labFilePath === null ? '' : dirname(labFilePath));
  const labFile =
    labFilePath === null ? null : readLabFile(await readFile(cli, labFilePath, 'the lab file'), baseFolder);

  // 1. Apply the options to the lab file's request, or else to a request that only names the recipe.
  const settingsFromFiles = await readSettingFiles(cli, options.setFile);
  const givenSecrets = await readSecretOptions(options);
  const mergedInput = await pinRecipeVersion(
    withSecrets(withOptions(labFile?.input ?? { recipe: target }, options, settingsFromFiles), givenSecrets),
  );

  // 2. Validate a lab file here, to report all its errors with their lines. An error in a field that an option has set
  // gets no line. Without a lab file, validation is left to the backend.
  const fieldsFromOptions = listFieldsSetByOptions(options, settingsFromFiles);
  const toCombinedError = (validationErrors: readonly ValidationError[]) =>
    combineValidationErrors(attachSettingFiles(validationErrors, options.setFile), labFilePath);
  if (labFile !== null) {
    // If the file names no readable recipe, it has no request to check, and only its own errors are reported.
    const inputToCheck = labFile.input === null ? null : mergedInput;
    const validationErrors = checkLabFile(
      labFile,
      { recipes: withBaseDirectory(cli.recipes, baseFolder), takenNames: [] },
      { input: inputToCheck, overriddenFields: fieldsFromOptions },
    );
    if (validationErrors.length > 0) throw toCombinedError(validationErrors);
  }

  // 3. Replace the path of a recipe folder with its name and hash.
  const usesRecipeFolder =
    targetKind === 'recipe-folder' || (targetKind === 'lab-file' && isRecipePath(mergedInput.recipe));
  const review = usesRecipeFolder ? await reviewRecipeFolder(cli, resolve(baseFolder, mergedInput.recipe)) : null;
  const input = withSecrets(
    review === null ? mergedInput : { ...mergedInput, recipe: review.name, recipeVersion: review.hash },
    options.acceptsMarkers ? givenSecrets : await askForSecrets(cli, mergedInput, givenSecrets),
  );

  const addErrorLocation = (error: unknown) => {
    if (!(error instanceof LabError) || error.field === undefined) return error;
    const errors = flattenErrors(error);
    return toCombinedError(labFile === null ? errors : labFile.addPositions(errors, fieldsFromOptions));
  };
  const typedSettings = new Map(options.set.map((text) => parseSettingOption(text)));
  const builtInPrivileges = review === null ? (cli.recipes.get(input.recipe)?.info.privileges ?? []) : [];
  const typedNeeds = [openNetworkPrivilege, ...builtInPrivileges].flatMap(({ with: key, need = [] }) =>
    key !== undefined && parseBooleanWord(typedSettings.get(key) ?? '') === true ? need : [],
  );
  return { input, review, typedNeeds, addErrorLocation };
}

const withSecrets = (input: RequestInput, secrets: SecretValues): RequestInput =>
  Object.keys(secrets).length === 0 ? input : { ...input, secrets };

/**
 * Decides what the argument of `quorate deploy` stands for.
 * @throws LabError 'input/unknown' for a folder that is not written as a path: `my-recipe` rather than `./my-recipe`
 */
function classifyTarget(cli: CliContext, target: string): 'recipe-name' | 'recipe-folder' | 'lab-file' {
  if (isPathArgument(target)) return isRecipeFolder(target) ? 'recipe-folder' : 'lab-file';
  if (isExistingDirectory(target) && ![...cli.recipes.keys()].includes(target))
    throw new LabError('input/unknown', `There is no recipe "${target}".`, {
      field: 'recipe',
      fix: `For the folder of this name: \`${formatShellLine(['quorate', 'deploy', `./${target}`])}\``,
    });
  return 'recipe-name';
}

/** Lists the fields that the options set, e.g. `nodes` or `settings.tls`, by applying them to an empty input. */
function listFieldsSetByOptions(
  options: DeployInputOptions,
  settingsFromFiles: NonNullable<RequestInput['settings']>,
): readonly string[] {
  const { settings = {}, config = {}, ...otherFields } = withOptions({ recipe: '' }, options, settingsFromFiles);
  return [
    ...Object.keys(otherFields).filter((field) => field !== 'recipe'),
    ...Object.keys(settings).map((key) => `settings.${key}`),
    ...Object.keys(config).map((key) => `config.${key}`),
  ];
}

/**
 * Reads a text file, and prints the reader's note about it, if any.
 * @param description precedes the path in an error message, e.g. `the lab file`
 */
async function readFile(cli: CliContext, path: string, description: string, field?: string): Promise<string> {
  const file = await readTextFile(path, description, field);
  if (file.note !== null) printNote(cli, `${path}: ${file.note}`);
  return file.text;
}

/**
 * Reads the files of `--set-file`, and returns their contents by setting.
 * @throws LabError 'input/invalid' if a file cannot be read
 */
async function readSettingFiles(
  cli: CliContext,
  setFileArguments: readonly string[],
): Promise<NonNullable<RequestInput['settings']>> {
  const pendingEntries = setFileArguments.map(async (text) => {
    const [key, path] = parseSettingOption(text, 'set-file');
    return [key, await readFile(cli, path, `\`${key}\` from`, `settings.${key}`)] as const;
  });
  return Object.fromEntries(await Promise.all(pendingEntries));
}

/** Adds the file name to the validation errors of settings that came from `--set-file`. */
function attachSettingFiles(
  validationErrors: readonly ValidationError[],
  setFileArguments: readonly string[],
): readonly ValidationError[] {
  const pathsByField = new Map(
    setFileArguments
      .map((text) => parseSettingOption(text, 'set-file'))
      .map(([key, path]) => [`settings.${key}`, path]),
  );
  return validationErrors.map((error) => {
    const file = pathsByField.get(error.field ?? '');
    return file === undefined ? error : { ...error, file };
  });
}

/** Returns the input with the command-line options applied over it. `--set` takes precedence over `--set-file`. */
function withOptions(
  input: RequestInput,
  options: DeployInputOptions,
  settingsFromFiles: NonNullable<RequestInput['settings']>,
): RequestInput {
  const settings = {
    ...input.settings,
    ...settingsFromFiles,
    ...Object.fromEntries(options.set.map((text) => parseSettingOption(text))),
  };
  const { package: packages = [], layer, data = [], config = [] } = options;
  const added = withAbsolutePaths({ packages, data, ...(layer !== undefined && { layer }) }, resolve());
  const parameters = Object.fromEntries(config.map((text) => parseSettingOption(text, 'config')));
  return {
    // `--zones` implies the number of nodes, so it overrides that of a lab file too.
    ...(options.zones === undefined ? input : { ...omitKeys(input, 'nodes'), zones: options.zones }),
    ...(options.name === undefined ? {} : { name: options.name }),
    ...(options.nodes === undefined ? {} : { nodes: options.nodes }),
    ...(options.memory === undefined ? {} : { memoryMiB: options.memory }),
    ...(options.on === undefined ? {} : { on: options.on }),
    ...(options.vm ? { vm: true } : {}),
    ...(Object.keys(settings).length === 0 ? {} : { settings }),
    ...(packages.length > 0 && { packages: [...(input.packages ?? []), ...added.packages] }),
    ...(added.layer !== undefined && { layer: added.layer }),
    ...(config.length > 0 && { config: { ...input.config, ...parameters } }),
    ...(data.length > 0 && { data: [...(input.data ?? []), ...added.data] }),
  };
}

/** Splits `key=value` at the first `=`. @throws LabError 'input/invalid' */
export function parseSettingOption(
  text: string,
  option: 'set' | 'set-file' | 'config' = 'set',
): readonly [string, string] {
  const equalsIndex = text.indexOf('=');
  if (equalsIndex > 0) return [text.slice(0, equalsIndex), text.slice(equalsIndex + 1)];
  throw new LabError('input/invalid', `"${text}" is not a ${option === 'config' ? 'parameter' : 'setting'}.`, {
    field: option,
    fix: option === 'set-file' ? '`--set-file key=path`' : `\`--${option} key=value\``,
  });
}
