import { gzipSync } from 'node:zlib';
import { packTar } from '../../../lib/tar.ts';
import type { Copies } from '../../recipes/guard/copies.ts';
import { ifReadable } from '../../recipes/losses.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { RecipeAction } from '../../recipes/recipe.ts';
import { recoverQuorum } from '../../recipes/recover-quorum.ts';
import { withFolder } from '../../recipes/with-file.ts';
import { mainDatabase, type FileRecovery, type RecipeFile } from '../format/recipe-file.ts';
import { FolderCopies } from './copies.ts';
import { FileSteps } from './file-steps.ts';

/** The action of the key `recoverQuorum`. */
export function recoveryOf(file: RecipeFile, { steps, log }: FileRecovery): RecipeAction {
  const main = mainDatabase(file);
  return recoverQuorum({
    byFiles: [],
    // What a manager stores is about the old members.
    madeAgain: file.databases.flatMap(({ promotedBy }) => promotedBy?.needs ?? []),
    copies: (asked) => (main.kind === 'majority' ? logCopies(main.id, log) : new FolderCopies(file, asked)),
    steps: (asked) => {
      const nodes = [asked.node];
      return new FileSteps(asked).of({
        id: 'recover',
        steps,
        nodes,
        members: { all: nodes, usable: nodes, leader: asked.node },
      });
    },
  });
}

/** Only what the survivor has applied counts as kept: a product may discard the rest of its log. */
const logCopies = (id: string, log: FileRecovery['log']): Copies => ({
  lacks: async (operator, { database, source, keeper }) => {
    const unknown = `It is not known whether ${source} has writes of ${database.short} that ${keeper} lacks`;
    const own = replicaOn(database, keeper)?.index ?? null;
    if (log === null || database.id !== id) return unknown;
    if (own === null) return `${unknown}, since ${keeper} does not tell its position`;
    const files = await ifReadable(operator.folder(source, log.folder));
    if (files === null) return null;
    if (files === undefined) return `${unknown}, since its log cannot be read`;
    const archive = gzipSync(await packTar([...files].map(([path, content]) => ({ path, content, mode: 0o600 }))), {
      level: 1,
    });
    const { exitCode, stdout } = await operator.attempt(
      withFolder(keeper, { script: log.lastWrite }, `log-of-${source}.tar.gz`, archive),
    );
    if (exitCode !== 0 || !/^\d+$/.test(stdout.trim())) return `${unknown}, since its log cannot be read`;
    const last = Number(stdout);
    return last <= own
      ? null
      : `${source} has writes of ${database.short} up to index ${last}, and ${keeper} only up to ${own}`;
  },
});
