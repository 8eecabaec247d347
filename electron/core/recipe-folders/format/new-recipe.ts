import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { normaliseLineEnds } from '../../../lib/files/decode-text.ts';
import { packageRoot } from '../../../lib/package-root.ts';
import { namePattern, nameRule } from './common-keys.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';

/** The folder of the template for new recipes. It is a working recipe named `example`. */
export const recipeTemplateFolder = join(packageRoot, 'resources', 'recipe-template');

const templateFiles = ['recipe.yaml', 'Dockerfile'] as const;

/**
 * The name of the JSON Schema file in a new recipe. The file is copied into the folder, so that editors find it on
 * other machines too. It is hidden, because hidden files do not count as part of a recipe.
 */
const schemaFileName = '.recipe.schema.json';

/** The recipe folder that `writeNewRecipe` has created. */
export interface NewRecipe {
  readonly name: string;
  /** The absolute path of the folder. */
  readonly folder: string;
  readonly files: readonly string[];
}

/**
 * Writes a small working recipe into a folder. The last part of the path becomes the recipe's name. The folder may
 * exist, but must not contain the files of a recipe.
 * @param reservedNames the names of Quorate's own recipes
 * @throws LabError 'input/invalid'
 */
export async function writeNewRecipe(path: string, reservedNames: readonly string[]): Promise<NewRecipe> {
  const folder = resolve(path);
  const name = basename(folder);
  requireValidName(name, reservedNames);
  const readTemplate = async (file: string) =>
    normaliseLineEnds(await readFile(join(recipeTemplateFolder, file), 'utf8'));
  const schemaComment = `# yaml-language-server: $schema=./${schemaFileName}\n`;
  const texts = {
    'recipe.yaml':
      schemaComment + (await readTemplate('recipe.yaml')).replace(/^name: example$/m, `name: ${quoteIfNeeded(name)}`),
    Dockerfile: await readTemplate('Dockerfile'),
  };
  try {
    await mkdir(folder, { recursive: true });
    const existingNames = await readdir(folder);
    // Matches `recipe.yaml`, `recipe.yml` and `Dockerfile`, in any case.
    const conflictingName = existingNames.find((one) => /^(?:recipe\.ya?ml|dockerfile)$/i.test(one));
    if (conflictingName !== undefined)
      throw invalidNameError(
        `${join(path, conflictingName)} exists already. Nothing was written.`,
        'Choose another name.',
      );
    for (const file of templateFiles) await writeFile(join(folder, file), texts[file], { flag: 'wx' });
    if (!existingNames.includes(schemaFileName))
      await writeFile(join(folder, schemaFileName), await readFile(join(packageRoot, 'resources/recipe.schema.json')), {
        flag: 'wx',
      });
  } catch (error) {
    if (error instanceof LabError) throw error;
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw invalidNameError(
      `Cannot write to ${path}: ${errnoReasons[code] ?? message}.`,
      'Choose another name or place.',
    );
  }
  return { name, folder, files: templateFiles };
}

const errnoReasons: Readonly<Record<string, string>> = {
  EEXIST: 'a file has this name',
  ENOTDIR: 'a part of this path is a file',
  EACCES: 'you have no permission',
};

const invalidNameError = (message: string, fix: string) =>
  new LabError('input/invalid', message, { field: 'name', fix });

/** Quotes the names that YAML would otherwise read as null or a boolean. */
const quoteIfNeeded = (name: string) => (['null', 'true', 'false'].includes(name) ? `'${name}'` : name);

/** Refuses a reserved or malformed name, and suggests a valid one. */
function requireValidName(name: string, reservedNames: readonly string[]): void {
  if (reservedNames.includes(name)) throw invalidNameError(`Quorate has a recipe "${name}" itself.`, `Use my-${name}`);
  if (namePattern.test(name)) return;
  const suggestion = name.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  const fix =
    namePattern.test(suggestion) && !reservedNames.includes(suggestion) ? `Use ${suggestion}` : `Use ${nameRule}.`;
  throw invalidNameError(`"${sanitiseInput(name)}" is not a valid name of a recipe.`, fix);
}
