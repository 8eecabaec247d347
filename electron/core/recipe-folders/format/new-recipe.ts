import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { plainLines } from '../../../lib/files/decode-text.ts';
import { packageRoot } from '../../../lib/package-root.ts';
import { namePattern, nameRule } from './common-keys.ts';
import { shown } from '../../../../shared/text/printable.ts';

/** A recipe named `example`. */
export const templateFolder = join(packageRoot, 'resources', 'recipe-template');

const files = ['recipe.yaml', 'Dockerfile'] as const;

/** A copy, so that the folder also works on other machines. Hidden files are not part of a recipe. */
const schemaFile = '.recipe.schema.json';

export interface NewRecipe {
  readonly name: string;
  /** Absolute. */
  readonly folder: string;
  readonly files: readonly string[];
}

/**
 * Writes a small recipe that works into a folder, whose last part is its name. The folder can exist, but without the
 * files of a recipe.
 * @param reserved the names of Quorate's own recipes
 * @throws LabError 'input/invalid'
 */
export async function writeNewRecipe(path: string, reserved: readonly string[]): Promise<NewRecipe> {
  const folder = resolve(path);
  const name = basename(folder);
  refuseName(name, reserved);
  const template = async (file: string) => plainLines(await readFile(join(templateFolder, file), 'utf8'));
  const schema = `# yaml-language-server: $schema=./${schemaFile}\n`;
  const texts = {
    'recipe.yaml': schema + (await template('recipe.yaml')).replace(/^name: example$/m, `name: ${asYaml(name)}`),
    Dockerfile: await template('Dockerfile'),
  };
  try {
    await mkdir(folder, { recursive: true });
    const existing = await readdir(folder);
    const present = existing.find((one) => /^(?:recipe\.ya?ml|dockerfile)$/i.test(one));
    if (present !== undefined)
      throw invalid(`${join(path, present)} exists already. Nothing was written.`, 'Choose another name.');
    for (const file of files) await writeFile(join(folder, file), texts[file], { flag: 'wx' });
    if (!existing.includes(schemaFile))
      await writeFile(join(folder, schemaFile), await readFile(join(packageRoot, 'resources/recipe.schema.json')), {
        flag: 'wx',
      });
  } catch (error) {
    if (error instanceof LabError) throw error;
    const { code = '', message } = error as NodeJS.ErrnoException;
    throw invalid(`Cannot write to ${path}: ${reasons[code] ?? message}.`, 'Choose another name or place.');
  }
  return { name, folder, files };
}

const reasons: Readonly<Record<string, string>> = {
  EEXIST: 'a file has this name',
  ENOTDIR: 'a part of this path is a file',
  EACCES: 'you have no permission',
};

const invalid = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'name', fix });

/** Without quotes, YAML has another meaning for these. */
const asYaml = (name: string) => (['null', 'true', 'false'].includes(name) ? `'${name}'` : name);

function refuseName(name: string, reserved: readonly string[]): void {
  if (reserved.includes(name)) throw invalid(`Quorate has a recipe "${name}" itself.`, `Use my-${name}`);
  if (namePattern.test(name)) return;
  const near = name.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-');
  const fix = namePattern.test(near) && !reserved.includes(near) ? `Use ${near}` : `Use ${nameRule}.`;
  throw invalid(`"${shown(name)}" is not a valid name of a recipe.`, fix);
}
