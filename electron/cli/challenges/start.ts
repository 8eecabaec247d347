import { parseOptionAmount } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import { seedLimits, type ChallengeView, type ChallengeLevel } from '../../../shared/model/challenge.ts';
import { requireEngine, printNote, printResult, requireConsent, formatTable, type CliContext } from '../cli.ts';
import { awaitFirstValue } from '../first-value.ts';
import { followRun } from '../labs/follow-run.ts';
import { reviewRecipeFolder, withApproval, type ApprovalOptions } from '../recipes/approve.ts';
import { isPathArgument } from '../recipes/recipe-path.ts';
import { formatChallengeTask } from './lines.ts';

/** The options of `quorate challenge`. */
export interface ChallengeOptions extends ApprovalOptions {
  readonly name?: string;
  readonly level?: ChallengeLevel;
  readonly seed?: string;
  /** The engine target. */
  readonly on?: string;
  /** The lab of an existing challenge, to start that challenge again. */
  readonly again?: string;
}

/**
 * How long to wait for the whole set-up of a challenge. Each wait within the set-up has a shorter timeout of its own.
 */
const setUpTimeoutMs = 1_800_000;

/**
 * Runs `quorate challenge`: deploys a lab, breaks it, and prints the problem report. If the set-up fails, the lab is
 * removed. Without arguments, lists the recipes that have challenges.
 * @param recipeArgument a recipe's name, or the path of a recipe folder
 */
export async function runChallengeCommand(
  cli: CliContext,
  recipeArgument: string | undefined,
  options: ChallengeOptions,
): Promise<void> {
  const { again, name, level, seed, on } = options;
  const hasNoOptions = [again, name, level, seed, on].every((option) => option === undefined);
  if (recipeArgument === undefined && hasNoOptions) return listChallenges(cli);
  const isUnknownRecipe =
    recipeArgument !== undefined && !isPathArgument(recipeArgument) && cli.recipes.get(recipeArgument) === undefined;
  if (isUnknownRecipe) {
    // The user may have typed the name of a challenge's lab instead.
    const existingChallenge = await awaitFirstValue(
      cli,
      'challenge',
      { lab: recipeArgument },
      { subject: 'the challenge' },
    );
    if (existingChallenge !== null)
      throw new LabError('input/invalid', `${recipeArgument} is the lab of a challenge, not a recipe.`, {
        field: 'recipe',
        fix: `\`quorate challenge check ${recipeArgument}\`, \`hint\` or \`give-up\`. \`quorate inspect ${recipeArgument}\` repeats its report.`,
      });
  }
  const { lab, runId } = await requestChallenge(cli, recipeArgument, options);
  await followRun(cli, runId, { keepsFailedRun: false, printsJsonLines: false });
  printNote(cli, 'Writing data, and breaking something.');
  const view = await waitForSetUp(cli, lab).catch(async (error: unknown) => {
    const destroyRun = await cli.client.call('lab.destroy', { lab });
    // A fresh signal lets the removal finish even after Ctrl-C.
    await followRun({ ...cli, signal: new AbortController().signal }, destroyRun.runId, {
      keepsFailedRun: true,
      printsJsonLines: false,
    });
    throw error;
  });
  printResult(cli, 'challenge', view, () => formatChallengeTask(view));
  if (cli.json) return;
  printNote(cli, `\nLook around: \`quorate shell ${lab} node-1\`, \`quorate logs ${lab}\``);
  printNote(cli, `Then: \`quorate challenge check ${lab}\`. There are also \`hint\` and \`give-up\`.`);
}

/**
 * Starts the deploy of a new challenge, or with `--again` restarts an existing challenge. Returns the lab and the run.
 */
async function requestChallenge(cli: CliContext, recipeArgument: string | undefined, options: ChallengeOptions) {
  const { again: labToRestart, name, level, on } = options;
  if (labToRestart !== undefined && recipeArgument === undefined) {
    await requireEngine(cli);
    await requireConsent(
      cli,
      options,
      `Start again? All data in ${labToRestart} is deleted.`,
      'Nothing was destroyed.',
    );
    return withApproval(cli, options, () => cli.client.call('challenge.again', { lab: labToRestart }, cli.signal));
  }
  if (recipeArgument === undefined || labToRestart !== undefined)
    throw new LabError('input/invalid', 'Name either a recipe, or a lab with `--again`.', {
      field: 'recipe',
      fix: '`quorate challenge` lists the recipes.',
    });
  const seed = options.seed === undefined ? undefined : parseOptionAmount('seed', options.seed, seedLimits);
  // This call returns once the backend has finished searching for an engine.
  await cli.client.call('engine.look', {});
  const review = isPathArgument(recipeArgument) ? await reviewRecipeFolder(cli, recipeArgument) : null;
  const recipeFields =
    review === null ? { recipe: recipeArgument } : { recipe: review.name, recipeVersion: review.hash };
  const request = {
    ...recipeFields,
    level,
    seed,
    ...(name !== undefined && { name }),
    ...(on !== undefined && { on }),
  };
  return withApproval(cli, options, () => cli.client.call('challenge.start', request));
}

/**
 * Waits until the challenge has been set up, and its trouble has had an effect.
 * @throws LabError 'command/failed' if the set-up failed
 */
async function waitForSetUp(cli: CliContext, lab: string): Promise<ChallengeView> {
  const isSetUpOver = (view: ChallengeView | null) => view?.state !== 'starting';
  const stagedView = await awaitFirstValue(
    cli,
    'challenge',
    { lab },
    { subject: 'the trouble', timeoutMs: setUpTimeoutMs, isWanted: isSetUpOver },
  );
  // A script could repair the trouble before its effect has been seen, and the challenge would then fail.
  const view =
    stagedView?.state === 'running' ? await cli.client.call('challenge.confirm', { lab }, cli.signal) : stagedView;
  if (view !== null && view.error === null) return view;
  throw new LabError('command/failed', 'The challenge could not be set up, so its lab was removed.', {
    detail: view?.error?.message ?? '',
  });
}

async function listChallenges(cli: CliContext): Promise<void> {
  const countsByRecipe = (await cli.client.call('challenge.list', {})).map(({ recipe, counts }) => ({
    recipe,
    ...counts,
  }));
  printResult(cli, 'challenges', countsByRecipe, () =>
    formatTable([
      ['RECIPE', 'EASY', 'MEDIUM', 'HARD'],
      ...countsByRecipe.map(({ recipe, easy, medium, hard }) => [recipe, ...[easy, medium, hard].map(String)]),
    ]),
  );
}
