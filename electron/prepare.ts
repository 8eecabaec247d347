import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { toWireError } from '../shared/errors.ts';
import { createRecipeStore } from './backend/all-recipes.ts';
import { getExitCodeForError } from './cli/process/exit-code.ts';
import { ConnectedEngine } from './engines/routing/connected-engine.ts';
import { EngineWatch } from './engines/routing/engine-watch.ts';
import { Images } from './engines/images/images.ts';
import { slimBaseTar } from './engines/images/mmdebstrap.ts';
import { buildImagesInOrder, listPrebuiltImages } from './core/recipes/node-images.ts';
import { packageRoot } from './lib/package-root.ts';
import { setStatusLine } from './lib/status-line.ts';

/**
 * The last step of the setup: builds the missing node images, or the images named as arguments, so that the first
 * deploy does not have to. In a terminal, stderr shows the progress. The exit codes are those of the `quorate` command.
 * - `--next`: also builds the images to which nodes can be upgraded.
 * - `--base`: only gets the Debian base image.
 * - `--base --stdin`: imports the base image from a tar archive of Debian 13 on stdin.
 */
// Searches for the container engine, and holds the connection to it.
const engineWatch = new EngineWatch();
const abortController = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => abortController.abort());
const engine = new ConnectedEngine(engineWatch).engine;
const recipes = createRecipeStore();
const images = new Images({
  engine,
  imagesFolder: join(packageRoot, 'resources', 'images'),
  externalSources: recipes.images,
});

/** Makes sure that the Debian base image exists, and returns its tag. */
async function ensureBaseImage(importsFromStdin: boolean): Promise<string> {
  if (importsFromStdin)
    await engine.images.import(
      { tag: await images.tag('base:trixie'), tar: await slimBaseTar(process.stdin) },
      abortController.signal,
    );
  return images.ensure('base:trixie', () => undefined, abortController.signal);
}

/** Handles `--base`: gets the base image, and prints `{ tag }` or `{ error }` as JSON. */
async function prepareBase(importsFromStdin: boolean): Promise<void> {
  const result = await ensureBaseImage(importsFromStdin).then(
    (tag) => ({ tag }),
    (error: unknown) => ({ error: toWireError(error) }),
  );
  process.stdout.write(`${JSON.stringify(result)}\n`);
  if ('error' in result) process.exitCode = getExitCodeForError(result.error.code);
}

/**
 * Builds the named images, and prints the tag and the build time of each. Then prints the failures, and sets the exit
 * code.
 */
async function prepareNodeImages(imageNames: readonly string[]): Promise<void> {
  const build = async (name: string) => {
    const startedAt = performance.now();
    await images.prebuild(name, showProgress, abortController.signal).finally(clearProgress);
    const tag = await images.tag(name);
    const elapsedSeconds = (performance.now() - startedAt) / 1000;
    process.stderr.write(`  ${tag} (${elapsedSeconds.toFixed(1)} s)\n`);
  };
  const failures = await buildImagesInOrder(imageNames, build, abortController.signal);
  const errors = [...failures.values()].map(toWireError);
  // Images with the same parent image fail with the same error, so each distinct text is printed once.
  const errorTexts = errors.map(({ message, detail, fix }) =>
    [message, detail, fix ? `→ ${fix}` : ''].filter(Boolean).join('\n'),
  );
  for (const text of new Set(errorTexts)) process.stderr.write(`\n${text}\n`);
  if (failures.size > 0) process.stderr.write(`\nNot built: ${[...failures.keys()].join(', ')}.\n`);
  const errorCode = abortController.signal.aborted ? 'cancelled' : errors[0]?.code;
  if (errorCode !== undefined) process.exitCode = getExitCodeForError(errorCode);
}

/**
 * Resolves an argument to an image name. The name of a recipe folder resolves to that recipe's image; any other name is
 * already an image name.
 */
function resolveImageName(name: string): string {
  const recipe = recipes.get(name);
  // Only recipe folders have a version.
  const isRecipeFolder = recipe?.version !== undefined;
  return isRecipeFolder ? recipe.image : name;
}

/** Replaces the progress line. Prints nothing if stderr is not a terminal, since a log only needs the results. */
function showProgress(line: string): void {
  setStatusLine(process.stderr, line === '' ? '' : `    ${line.trim()}`);
}

function clearProgress(): void {
  showProgress('');
}

try {
  const options = { base: { type: 'boolean' }, stdin: { type: 'boolean' }, next: { type: 'boolean' } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const imageNames =
    positionals.length > 0 ? positionals.map(resolveImageName) : listPrebuiltImages(recipes, values.next === true);
  await engineWatch.check();
  await (values.base === true ? prepareBase(values.stdin === true) : prepareNodeImages(imageNames));
} finally {
  await engineWatch.close();
}
