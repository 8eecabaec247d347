import type { FolderProblem } from '../../../../shared/model/recipe-folder.ts';
import { labelKeys } from '../../../engines/labels.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import type { Step } from '../../steps/step.ts';
import type { RecipeFileResult } from '../format/read-recipe-file.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { toRecipe } from '../to-recipe.ts';
import { checkDockerfile, hasVersionLine } from './dockerfile.ts';
import { isRecipeYamlPath, createFileProblem, decodeUtf8Text, type FolderFiles } from './folder-files.ts';
import { readRecipeCached } from './read-cached.ts';
import { getRecipeImageName } from './recipe-images.ts';
import { buildRecipeManifest, computeVersionHash, type RecipeManifest } from './version.ts';

/**
 * One valid version of a recipe folder: its hash, its manifest, the parsed file, and the `Recipe` made from that file.
 * The manifest is what a lab stores in a label: the text of recipe.yaml, and the digests of the other files.
 */
export interface CompiledVersion {
  readonly hash: string;
  readonly manifest: RecipeManifest;
  readonly file: RecipeFile;
  readonly recipe: Recipe;
}

/** The result of compiling a recipe folder. */
export interface CompileResult {
  /** The version, or null if there are problems. */
  readonly version: CompiledVersion | null;
  readonly problems: readonly FolderProblem[];
  readonly warnings: readonly FolderProblem[];
}

/**
 * A function that reads a recipe.yaml. Only new versions get the full checks, so that a stricter check never breaks an
 * existing lab.
 */
export type RecipeTextReader = (text: string) => Omit<RecipeFileResult, 'locateScriptLine'>;

/** Compiles the text of a recipe.yaml into a recipe whose deploy stores the manifest in the lab's labels. */
export function compileRecipe(
  manifest: RecipeManifest,
  readText: RecipeTextReader = readRecipeCached,
  fileName = 'recipe.yaml',
): CompileResult {
  const parsed = readText(manifest.text);
  const problems = parsed.problems.map((problem) => ({ ...problem, file: fileName }));
  const warnings = parsed.warnings.map((warning) => ({ ...warning, file: fileName }));
  if (parsed.recipe === null) return { version: null, problems, warnings };
  const hash = computeVersionHash(manifest);
  const baseRecipe = toRecipe(parsed.recipe, { image: getRecipeImageName(parsed.recipe.name, manifest.build) });
  const deploy: Recipe['deploy'] = (lab) => baseRecipe.deploy(lab).map((step) => withLabel(step, manifest));
  const recipe = { ...baseRecipe, version: hash, deploy };
  return { version: { hash, manifest, file: parsed.recipe, recipe }, problems, warnings };
}

/**
 * Compiles a whole recipe folder, and reports all its problems, in this order: those of recipe.yaml, a second recipe
 * file, those of the Dockerfile, and those found while the folder was read.
 */
export function compileFolder({ files, problems }: FolderFiles, readText?: RecipeTextReader): CompileResult {
  const [recipeFile, duplicate] = files.filter(({ path }) => isRecipeYamlPath(path));
  const dockerfile = files.find(({ path }) => path === 'Dockerfile');
  // A file that was rejected while the folder was read is absent from `files` too, so report a missing file only if
  // there are no other problems.
  const reportMissing = (file: string, fix?: string) =>
    problems.length > 0 ? [] : [createFileProblem(file, 'It is missing.', fix)];
  const compiled =
    recipeFile === undefined ? null : compileRecipe(buildRecipeManifest(files), readText, recipeFile.path);
  const dockerfileText = dockerfile === undefined ? null : (decodeUtf8Text(dockerfile.content) ?? '');
  const hasUpgrade = compiled?.version?.file.upgrade != null;
  const lacksVersionLine = hasUpgrade && dockerfileText !== null && !hasVersionLine(dockerfileText);
  const allProblems = [
    ...(compiled?.problems ?? reportMissing('recipe.yaml')),
    ...(duplicate === undefined
      ? []
      : [createFileProblem(duplicate.path, `The folder also has ${recipeFile?.path}.`, 'Remove one.')]),
    ...(dockerfileText === null
      ? reportMissing('Dockerfile', 'The smallest has one line: `FROM quorate/node`.')
      : checkDockerfile(dockerfileText)),
    ...(lacksVersionLine
      ? [
          createFileProblem(
            'Dockerfile',
            '`upgrade` needs an image with the older version.',
            'Add `ARG VERSION=current`, and install the older version if it is `previous`.',
          ),
        ]
      : []),
    ...problems,
  ];
  return {
    version: allProblems.length > 0 ? null : (compiled?.version ?? null),
    problems: allProblems,
    warnings: compiled?.warnings ?? [],
  };
}

/**
 * Adds the manifest as a label to the networks that a step creates. Only networks store it: they are created first, and
 * stay while nodes come and go.
 */
function withLabel(step: Step, manifest: RecipeManifest): Step {
  if (step.kind !== 'networks') return step;
  const manifestLabel = { [labelKeys.recipeFile]: JSON.stringify(manifest) };
  return { ...step, networks: step.networks.map((one) => ({ ...one, labels: { ...one.labels, ...manifestLabel } })) };
}
