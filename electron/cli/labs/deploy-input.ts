import { dirname, resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { RequestInput } from '../../../shared/model/request.ts';
import { errorOf, type Mistake } from '../../lib/files/mistakes.ts';
import { readTextFile } from '../../lib/files/read-text-file.ts';
import { allOf } from '../../lib/all-errors.ts';
import { checkLabFile, readLabFile } from '../../core/requests/lab-file.ts';
import { note, type Cli } from '../cli.ts';
import { lookAt } from '../recipes/approve.ts';
import { isFolder, isPath, isRecipeFolder } from '../recipes/recipe-path.ts';
import { beside } from '../../core/recipes/catalogue.ts';
import { isRecipePath } from '../../core/requests/request.ts';
import type { RecipeReview } from '../../../shared/model/recipe-folder.ts';

/** The options of `quorate deploy` that describe the lab. */
export interface InputOptions {
  readonly name?: string;
  readonly nodes?: string;
  readonly memory?: string;
  readonly on?: string;
  readonly vm?: true;
  /** `key=value` */
  readonly set: readonly string[];
  /** `key=path` */
  readonly setFile: readonly string[];
}

/** What `quorate deploy` was asked for. */
export interface DeployInput {
  /** A folder is named by the hash that it had when it was read. */
  readonly input: RequestInput;
  /** Null unless the recipe was named by its folder. */
  readonly review: RecipeReview | null;
  /** Adds the file and the line to an error of the backend, if its cause is in a file. */
  locate(error: unknown): unknown;
}

/**
 * Reads the recipe or lab file, the options, which override the file, and the files that they name.
 * @param pin can choose a version of the recipe, before the input is checked
 * @throws LabError 'input/*' with all mistakes of a lab file or of a recipe's folder
 */
export async function readDeployInput(
  cli: Cli,
  target: string,
  options: InputOptions,
  pin = (input: RequestInput) => Promise.resolve(input),
): Promise<DeployInput> {
  const path = isPath(target) && !isRecipeFolder(target) ? target : null;
  if (!isPath(target) && isFolder(target) && ![...cli.recipes.keys()].includes(target))
    throw new LabError('input/unknown', `There is no recipe "${target}".`, {
      field: 'recipe',
      fix: `For the folder of this name: \`quorate deploy ./${target}\``,
    });
  const file = path === null ? null : readLabFile(await readFile(cli, path, 'the lab file'));
  const texts = await readTexts(cli, options.setFile);
  const given = await pin(withOptions(file?.input ?? { recipe: target }, options, texts));
  const base = resolve(path === null ? '' : dirname(path));
  const { settings = {}, ...own } = withOptions({ recipe: '' }, options, texts);
  /** The values that are not from the lab file. */
  const elsewhere = [
    ...Object.keys(own).filter((field) => field !== 'recipe'),
    ...Object.keys(settings).map((key) => `settings.${key}`),
  ];
  const refusal = (mistakes: readonly Mistake[]) => errorOf(inFiles(mistakes, options.setFile), path);
  if (file !== null) {
    const mistakes = checkLabFile(
      file,
      { recipes: beside(cli.recipes, base), taken: [] },
      { input: file.input && given, elsewhere },
    );
    if (mistakes.length > 0) throw refusal(mistakes);
  }
  const isInFolder = file === null ? isPath(target) : isRecipePath(given.recipe);
  const review = isInFolder ? await lookAt(cli, resolve(base, given.recipe)) : null;
  const input = review === null ? given : { ...given, recipe: review.name, recipeVersion: review.hash };
  const locate = (error: unknown) => {
    if (!(error instanceof LabError) || error.field === undefined) return error;
    return refusal(file?.locate(allOf(error), elsewhere) ?? allOf(error));
  };
  return { input, review, locate };
}

async function readFile(cli: Cli, path: string, what: string, field?: string): Promise<string> {
  const read = await readTextFile(path, what, field);
  if (read.note !== null) note(cli, `${path}: ${read.note}`);
  return read.text;
}

/** Reads the settings whose values are in files. @throws LabError 'input/invalid' if a file cannot be read */
async function readTexts(cli: Cli, setFile: readonly string[]): Promise<NonNullable<RequestInput['settings']>> {
  const read = setFile.map(async (text) => {
    const [key, path] = readSet(text, 'set-file');
    return [key, await readFile(cli, path, `\`${key}\` from`, `settings.${key}`)] as const;
  });
  return Object.fromEntries(await Promise.all(read));
}

/** Adds the file to mistakes in settings whose values are in files. */
function inFiles(mistakes: readonly Mistake[], setFile: readonly string[]): readonly Mistake[] {
  const files = new Map(
    setFile.map((text) => readSet(text, 'set-file')).map(([key, path]) => [`settings.${key}`, path]),
  );
  return mistakes.map((one) => {
    const file = files.get(one.field ?? '');
    return file === undefined ? one : { ...one, file };
  });
}

function withOptions(
  input: RequestInput,
  options: InputOptions,
  files: NonNullable<RequestInput['settings']>,
): RequestInput {
  const settings = { ...input.settings, ...files, ...Object.fromEntries(options.set.map((text) => readSet(text))) };
  return {
    ...input,
    ...(options.name === undefined ? {} : { name: options.name }),
    ...(options.nodes === undefined ? {} : { nodes: options.nodes }),
    ...(options.memory === undefined ? {} : { memoryMiB: options.memory }),
    ...(options.on === undefined ? {} : { on: options.on }),
    ...(options.vm ? { vm: true } : {}),
    ...(Object.keys(settings).length === 0 ? {} : { settings }),
  };
}

/** Splits `key=value` at the first `=`. @throws LabError 'input/invalid' */
export function readSet(text: string, option: 'set' | 'set-file' = 'set'): readonly [string, string] {
  const at = text.indexOf('=');
  if (at > 0) return [text.slice(0, at), text.slice(at + 1)];
  throw new LabError('input/invalid', `"${text}" is not a setting.`, {
    field: option,
    fix: option === 'set' ? '`--set key=value`' : '`--set-file key=path`',
  });
}
