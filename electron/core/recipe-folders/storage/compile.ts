import type { FolderProblem } from '../../../../shared/model/recipe-folder.ts';
import { label } from '../../../engines/labels.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import type { Step } from '../../steps/step.ts';
import type { ReadRecipe } from '../format/read-recipe-file.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { toRecipe } from '../to-recipe.ts';
import { checkDockerfile, hasVersionLine } from './dockerfile.ts';
import { isRecipeFile, problemIn, textOf, type FolderFiles } from './folder-files.ts';
import { readRecipeCached } from './read-cached.ts';
import { imageName } from './recipe-images.ts';
import { carriedOf, hashOf, type Carried } from './version.ts';

/** One version of a recipe that has no mistakes. */
export interface Version {
  readonly hash: string;
  readonly carried: Carried;
  readonly file: RecipeFile;
  readonly recipe: Recipe;
}

export interface Compiled {
  /** Null if there are problems. */
  readonly version: Version | null;
  readonly problems: readonly FolderProblem[];
  readonly warnings: readonly FolderProblem[];
}

/** Reads a recipe.yaml. Only new versions get all checks, so that a stricter one never breaks a lab. */
export type ReadText = (text: string) => Omit<ReadRecipe, 'placeIn'>;

/** Makes a recipe of the text of a recipe.yaml. */
export function compile(carried: Carried, readText: ReadText = readRecipeCached, fileName = 'recipe.yaml'): Compiled {
  const read = readText(carried.text);
  const [problems = [], warnings = []] = [read.problems, read.warnings].map((all) =>
    all.map((one) => ({ ...one, file: fileName })),
  );
  if (read.recipe === null) return { version: null, problems, warnings };
  const hash = hashOf(carried);
  const plain = toRecipe(read.recipe, { image: imageName(read.recipe.name, carried.build) });
  const deploy: Recipe['deploy'] = (lab) => plain.deploy(lab).map((step) => withLabel(step, carried));
  const recipe = { ...plain, version: hash, deploy };
  return { version: { hash, carried, file: read.recipe, recipe }, problems, warnings };
}

/** The same for all files of a folder, with everything that is wrong with them. */
export function compileFolder({ files, problems }: FolderFiles, readText?: ReadText): Compiled {
  const [own, second] = files.filter(({ path }) => isRecipeFile(path));
  const dockerfile = files.find(({ path }) => path === 'Dockerfile');
  // A file that was refused is missing here, too.
  const missing = (file: string, fix?: string) => (problems.length > 0 ? [] : [problemIn(file, 'It is missing.', fix)]);
  const read = own === undefined ? null : compile(carriedOf(files), readText, own.path);
  const all = [
    ...(read?.problems ?? missing('recipe.yaml')),
    ...(second === undefined ? [] : [problemIn(second.path, `The folder also has ${own?.path}.`, 'Remove one.')]),
    ...(dockerfile === undefined
      ? missing('Dockerfile', 'The smallest has one line: `FROM quorate/node`.')
      : checkDockerfile(textOf(dockerfile.content) ?? '')),
    ...(read?.version?.file.upgrade != null &&
    dockerfile !== undefined &&
    !hasVersionLine(textOf(dockerfile.content) ?? '')
      ? [
          problemIn(
            'Dockerfile',
            '`upgrade` needs an image with the older version.',
            'Add `ARG VERSION=current`, and install the older version if it is `previous`.',
          ),
        ]
      : []),
    ...problems,
  ];
  return { version: all.length > 0 ? null : (read?.version ?? null), problems: all, warnings: read?.warnings ?? [] };
}

/** Only networks carry the recipe: they are created first, and stay while nodes come and go. */
function withLabel(step: Step, carried: Carried): Step {
  if (step.kind !== 'networks') return step;
  const own = { [label.recipeFile]: JSON.stringify(carried) };
  return { ...step, networks: step.networks.map((one) => ({ ...one, labels: { ...one.labels, ...own } })) };
}
