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
  readonly on?: string;
  readonly again?: string;
}

/**
 * How long to wait for the whole set-up of a challenge. Each wait within the set-up has a shorter timeout of its own.
 */
const setUpTimeoutMs = 1_800_000;

/**
 * Runs `quorate challenge`: deploys a lab, breaks it, and prints the problem report. If the set-up fails, the lab is
 * removed. Without arguments, lists the recipes that have challenges.
 * @param target a recipe's name, or the path of a recipe folder
 */
export async function runChallengeCommand(
  cli: CliContext,
  target: string | undefined,
  options: ChallengeOptions,
): Promise<void> {
  const { again, name, level, seed, on } = options;
  const hasNoOptions = [again, name, level, seed, on].every((option) => option === undefined);
  if (target === undefined && hasNoOptions) return listChallenges(cli);
  if (target !== undefined && !isPathArgument(target) && cli.recipes.get(target) === undefined) {
    // The name is not a recipe. The user may have typed the name of a challenge's lab instead.
    const existingChallenge = await awaitFirstValue(cli, 'challenge', { lab: target }, { what: 'the challenge' });
    if (existingChallenge !== null)
      throw new LabError('input/invalid', `${target} is the lab of a challenge, not a recipe.`, {
        field: 'recipe',
        fix: `\`quorate challenge check ${target}\`, \`hint\` or \`give-up\`. \`quorate inspect ${target}\` repeats its report.`,
      });
  }
  const { lab, runId } = await requestChallenge(cli, target, options);
  // A failed deploy is rolled back (`keep: false`). Its events are not printed as JSON lines (`lines: false`).
  await followRun(cli, runId, { keep: false, lines: false });
  printNote(cli, 'Writing data, and breaking something.');
  const view = await waitForSetUp(cli, lab).catch(async (error: unknown) => {
    const destroying = await cli.client.call('lab.destroy', { lab });
    // A fresh signal lets the removal finish even after Ctrl-C.
    await followRun({ ...cli, signal: new AbortController().signal }, destroying.runId, { keep: true, lines: false });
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
async function requestChallenge(cli: CliContext, target: string | undefined, options: ChallengeOptions) {
  const { again, name, level, on } = options;
  if (again !== undefined && target === undefined) {
    await requireEngine(cli);
    await requireConsent(cli, options, `Start again? All data in ${again} is deleted.`, 'Nothing was destroyed.');
    return withApproval(cli, options, () => cli.client.call('challenge.again', { lab: again }, cli.signal));
  }
  if (target === undefined || again !== undefined)
    throw new LabError('input/invalid', 'Name either a recipe, or a lab with `--again`.', {
      field: 'recipe',
      fix: '`quorate challenge` lists the recipes.',
    });
  const seed = options.seed === undefined ? undefined : parseOptionAmount('seed', options.seed, seedLimits);
  // Wait until the backend has searched for an engine.
  await cli.client.call('engine.look', {});
  const review = isPathArgument(target) ? await reviewRecipeFolder(cli, target) : null;
  const recipe = review === null ? { recipe: target } : { recipe: review.name, recipeVersion: review.hash };
  const request = { ...recipe, level, seed, ...(name !== undefined && { name }), ...(on !== undefined && { on }) };
  return withApproval(cli, options, () => cli.client.call('challenge.start', request));
}

/** Waits until the challenge has been set up. @throws LabError 'command/failed' if the set-up failed */
async function waitForSetUp(cli: CliContext, lab: string): Promise<ChallengeView> {
  const fits = (view: ChallengeView | null) => view?.state !== 'starting';
  const view = await awaitFirstValue(
    cli,
    'challenge',
    { lab },
    { what: 'the trouble', timeout: setUpTimeoutMs, accepts: fits },
  );
  if (view !== null && view.error === null) return view;
  throw new LabError('command/failed', 'The challenge could not be set up, so its lab was removed.', {
    detail: view?.error?.message ?? '',
  });
}

async function listChallenges(cli: CliContext): Promise<void> {
  const offers = (await cli.client.call('challenge.list', {})).map(({ recipe, counts }) => ({ recipe, ...counts }));
  printResult(cli, 'challenges', offers, () =>
    formatTable([
      ['RECIPE', 'EASY', 'MEDIUM', 'HARD'],
      ...offers.map(({ recipe, easy, medium, hard }) => [recipe, ...[easy, medium, hard].map(String)]),
    ]),
  );
}
