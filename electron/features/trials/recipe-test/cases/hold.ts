import { getMainDatabase, type RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import { buildCheck, type FolderCase, type FolderCaseContext } from '../case.ts';
import { runScriptOrThrow } from '../../scripted/services.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';

/**
 * Returns the recipe-test case for the scripts `holdWrites` and `releaseWrites`: the first must block a primary's
 * writes, and the second must unblock them. The guard relies on this while it compares and erases an old primary.
 * Recipes without manual promotion get no case.
 */
export function buildHoldWritesCases(recipe: RecipeFile): readonly FolderCase[] {
  const { promote, words } = getMainDatabase(recipe);
  const hasManualPromotion = promote !== null;
  return hasManualPromotion
    ? [{ id: 'data/hold', title: `Hold the writes of the ${words.leader}`, run: checkHoldAndRelease }]
    : [];
}

async function checkHoldAndRelease(context: FolderCaseContext): Promise<void> {
  const { recipe, reportCheck } = context;
  const { holdWrites, releaseWrites, user } = getMainDatabase(recipe);
  const checkTitle = 'write after `holdWrites`';
  const expectation = 'none is acknowledged';
  if (holdWrites === null || releaseWrites === null) {
    const outcome =
      'the recipe has no `holdWrites`, so an old primary only rejoins with `force`, also in drills and experiments';
    return reportCheck({ what: checkTitle, claimed: expectation, happened: outcome, result: 'warning' });
  }
  const client = await prepareLabWithWrite(context, getLabSizeAndSettings(recipe));
  const { lab, roles } = client;
  const leader = roles.pickNode('leader');
  const runOnLeader = (title: string, script: string) =>
    runScriptOrThrow(lab, leader, title, { text: script, user, variableScope: 'node' });
  await runOnLeader('holdWrites', holdWrites);
  const writesWhileHeld = await Promise.all(
    lab.clientNodes.map((node) => client.run('write', node, { n: client.nextWriteNumber() })),
  );
  await runOnLeader('releaseWrites', releaseWrites);
  const holdFailure = writesWhileHeld.some(({ exitCode }) => exitCode === 0) ? 'one was' : null;
  reportCheck(buildCheck(checkTitle, expectation, holdFailure));
  const releaseFailure = (await client.write()) === null ? 'no write works' : null;
  reportCheck(buildCheck('write after `releaseWrites`', 'it works', releaseFailure, client.lastFailureOutput));
}
