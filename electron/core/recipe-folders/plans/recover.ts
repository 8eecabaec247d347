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

/**
 * Builds the action `recover-quorum` from the key `recoverQuorum` of a recipe folder. It rebuilds the cluster from one
 * surviving node.
 */
export function recoveryOf(file: RecipeFile, { steps, log }: FileRecovery): RecipeAction {
  const main = mainDatabase(file);
  return recoverQuorum({
    byFiles: [],
    // A failover manager's store describes the old members, so it is recreated instead of recovered.
    madeAgain: file.databases.flatMap(({ promotedBy }) => promotedBy?.needs ?? []),
    copies: (request) => (main.kind === 'majority' ? createLogComparer(main.id, log) : new FolderCopies(file, request)),
    steps: (request) => {
      const nodes = [request.node];
      return new FileSteps(request).of({
        id: 'recover',
        steps,
        nodes,
        members: { all: nodes, usable: nodes, leader: request.node },
      });
    },
  });
}

/**
 * Creates a comparer that checks a lost node's log for writes beyond the survivor's index. Only what the survivor has
 * applied counts as preserved, since a product may discard the rest of its log.
 */
const createLogComparer = (id: string, log: FileRecovery['log']): Copies => ({
  lacks: async (operator, { database, source, keeper }) => {
    const unknownText = `It is not known whether ${source} has writes of ${database.short} that ${keeper} lacks`;
    const survivorIndex = replicaOn(database, keeper)?.index ?? null;
    if (log === null || database.id !== id) return unknownText;
    if (survivorIndex === null) return `${unknownText}, since ${keeper} does not tell its position`;
    const files = await ifReadable(operator.folder(source, log.folder));
    if (files === null) return null;
    if (files === undefined) return `${unknownText}, since its log cannot be read`;
    const archive = gzipSync(await packTar([...files].map(([path, content]) => ({ path, content, mode: 0o600 }))), {
      level: 1,
    });
    const { exitCode, stdout } = await operator.attempt(
      withFolder(keeper, { script: log.lastWrite }, `log-of-${source}.tar.gz`, archive),
    );
    if (exitCode !== 0 || !/^\d+$/.test(stdout.trim())) return `${unknownText}, since its log cannot be read`;
    const lastWriteIndex = Number(stdout);
    return lastWriteIndex <= survivorIndex
      ? null
      : `${source} has writes of ${database.short} up to index ${lastWriteIndex}, and ${keeper} only up to ${survivorIndex}`;
  },
});
