import { getMainDatabase, type RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import { buildCheck, type FolderCase, type FolderCaseContext } from '../case.ts';
import { runScriptOrThrow } from '../../scripted/services.ts';
import { getLabShape } from '../../scripted/lab-shape.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';

/**
 * Returns the recipe-test case that checks that the script `holdWrites` blocks a primary's writes, and that
 * `releaseWrites` unblocks them. The data-loss guard relies on this while it compares and erases an old primary.
 * Recipes without manual promotion get no case.
 */
export function holdCases(recipe: RecipeFile): readonly FolderCase[] {
  const { promote, words } = getMainDatabase(recipe);
  return promote === null ? [] : [{ id: 'data/hold', title: `Hold the writes of the ${words.leader}`, run: tryHold }];
}

async function tryHold(context: FolderCaseContext): Promise<void> {
  const { recipe, report } = context;
  const { holdWrites, releaseWrites, user } = getMainDatabase(recipe);
  const [what, claimed] = ['write after `holdWrites`', 'none is acknowledged'];
  if (holdWrites === null || releaseWrites === null) {
    const happened =
      'the recipe has no `holdWrites`, so clients must be stopped before an old primary rejoins, or a write can be erased';
    return report({ what, claimed, happened, result: 'warning' });
  }
  const client = await prepareLabWithWrite(context, getLabShape(recipe));
  const { lab, roles } = client;
  const leader = roles.pick('leader');
  const run = (title: string, text: string) => runScriptOrThrow(lab, leader, title, { text, user, kind: 'node' });
  await run('holdWrites', holdWrites);
  const writes = await Promise.all(
    lab.members.map((node) => client.run('write', node, { n: client.nextWriteNumber() })),
  );
  await run('releaseWrites', releaseWrites);
  report(buildCheck(what, claimed, writes.some(({ exitCode }) => exitCode === 0) ? 'one was' : null));
  const failure = (await client.write()) === null ? 'no write works' : null;
  report(buildCheck('write after `releaseWrites`', 'it works', failure, client.lastFailure));
}
