import { resolve } from 'node:path';
import { fromWireError } from '../../../shared/errors.ts';
import { isUserWalkthroughPath } from '../../features/walkthroughs/storage/shipped.ts';
import { requireEngine, printNote, printResult, formatTable, type CliContext } from '../cli.ts';
import { awaitFirstValue } from '../first-value.ts';
import { followRun } from '../labs/follow-run.ts';
import { approveLabs, requireWalkthroughConsent } from './consent.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';

/** Runs `quorate walkthrough list`: prints the built-in walkthroughs, with the user's progress. */
export async function listWalkthroughs(cli: CliContext): Promise<void> {
  // Have the backend check the engine's health now.
  await cli.client.call('engine.look', {});
  const cards = await awaitFirstValue(cli, 'walkthroughs', {}, { subject: 'the list of walkthroughs' });
  printResult(cli, 'walkthroughs', cards, () =>
    formatTable([
      ['NAME', 'MINUTES', 'RECIPE', 'DONE', 'LAB', 'TITLE'],
      ...cards.map(({ name, title, minutes, needs, steps, progress }) => [
        name,
        String(Math.ceil(minutes)),
        needs.recipe,
        `${progress?.done ?? 0} of ${steps.length}`,
        progress?.lab ?? '',
        title,
      ]),
    ]),
  );
}

/**
 * Runs `quorate walkthrough start`: starts or continues a walkthrough, and prints the name of its lab. The app shows
 * its steps.
 */
export async function startWalkthrough(
  cli: CliContext,
  nameOrPath: string,
  options: ApprovalOptions & { readonly lab?: string },
): Promise<void> {
  const name = isUserWalkthroughPath(nameOrPath) ? resolve(nameOrPath) : nameOrPath;
  const getsHostRights = isUserWalkthroughPath(name) && (await askForConsent(cli, name, options));
  await requireEngine(cli);
  const request = {
    name,
    confirmed: true,
    hostRights: getsHostRights,
    ...(options.lab === undefined ? {} : { lab: options.lab }),
  };
  const { lab, runId } = await withApproval(cli, options, () => cli.client.call('walkthrough.start', request));
  if (runId !== null) await followRun(cli, runId, { keepsFailedRun: false, printsJsonLines: false });
  // Wait until the backend has taken the snapshot of the first step. Exiting earlier would interrupt that.
  const view = await awaitFirstValue(
    cli,
    'walkthrough',
    { lab },
    {
      subject: 'the snapshot of the first step',
      timeoutMs: 900_000,
      // `work` is null once the walkthrough has nothing in progress.
      isWanted: (value) => value === null || value.work === null,
    },
  );
  if (view?.error) throw fromWireError(view.error);
  printResult(cli, 'walkthrough-start', { lab, step: view?.step.title ?? null }, () => [lab]);
  if (!cli.json) printNote(cli, `Open ${lab} in the app to continue with "${view?.step.title ?? ''}".`);
}

/**
 * Asks for consent to a walkthrough file, and returns whether it gets rights over the host. For an invalid file it
 * returns false without asking, since starting that file fails anyway.
 */
async function askForConsent(cli: CliContext, name: string, options: ApprovalOptions & { readonly lab?: string }) {
  const file = await awaitFirstValue(cli, 'walkthroughFile', { name }, { subject: name });
  if (file.walkthrough === null) return false;
  const { lab } = options;
  if (lab !== undefined) await requireEngine(cli);
  const existingLabRequest = lab === undefined ? null : (await cli.client.call('lab.inspect', { lab })).request;
  const getsHostRights = await requireWalkthroughConsent(cli, file, 'Start it?', {
    ...options,
    existing: existingLabRequest,
  });
  // The first lab needs no approval here: either it exists already, or `walkthrough.start` asks for it.
  await requireEngine(cli);
  await approveLabs(cli, file.labs?.slice(1), options);
  return getsHostRights;
}
