import { gzipSync } from 'node:zlib';
import { packTar } from '../../../lib/tar.ts';
import type { ReplicaComparer } from '../../recipes/guard/replica-comparer.ts';
import { tryRead } from '../../recipes/losses.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { RecipeAction } from '../../recipes/recipe.ts';
import { recoverQuorumAction } from '../../recipes/recover-quorum.ts';
import { scriptWithFolderCommand } from '../../recipes/script-with-folder.ts';
import { getMainDatabase, type FileRecovery, type RecipeFile } from '../format/recipe-file.ts';
import { FolderReplicaComparer } from './replica-comparer.ts';
import { FileStepPlanner } from './file-steps.ts';

/**
 * Builds the action `recover-quorum` from the key `recoverQuorum` of a recipe folder. It rebuilds the cluster from one
 * surviving node.
 */
export function buildFolderRecoveryAction(file: RecipeFile, { steps, log }: FileRecovery): RecipeAction {
  const mainDatabase = getMainDatabase(file);
  return recoverQuorumAction({
    comparedByFiles: [], // No database is compared by its files alone; `copies` compares the replicas.
    // A failover manager's store describes the old members, so it is recreated instead of recovered.
    disposableDatabases: file.databases.flatMap(({ promotedBy }) => promotedBy?.needs ?? []),
    createComparer: (request) =>
      mainDatabase.kind === 'majority'
        ? createLogComparer(mainDatabase.id, log)
        : new FolderReplicaComparer(file, request),
    steps: (request) => {
      const nodes = [request.node];
      return new FileStepPlanner(request).plan({
        id: 'recover',
        steps,
        nodes,
        members: { all: nodes, usable: nodes, leader: request.node },
      });
    },
  });
}

/**
 * Creates a comparer that checks the log of a lost node (`source`) for writes beyond the survivor's index. The comparer
 * copies the log to the survivor, where the recipe's `lastWrite` script prints the index of its last write. The result
 * describes the missing writes, and is null if there are none.
 * Only what the survivor has applied counts as preserved, since a product may discard the rest of its log.
 * @param mainDatabaseId the main database, which is the only one that `log` describes
 */
const createLogComparer = (mainDatabaseId: string, log: FileRecovery['log']): ReplicaComparer => ({
  findMissingWrites: async (operator, { database, source, survivor }) => {
    const unknownText = `It is not known whether ${source} has writes of ${database.short} that ${survivor} lacks`;
    const survivorIndex = findReplica(database, survivor)?.index ?? null;
    if (log === null || database.id !== mainDatabaseId) return unknownText;
    if (survivorIndex === null) return `${unknownText}, since ${survivor} does not report its position`;
    // Null if the folder does not exist, and undefined if it cannot be read.
    const files = await tryRead(operator.folder(source, log.folder));
    if (files === null) return null; // The lost node has no log folder, and so no writes.
    if (files === undefined) return `${unknownText}, since its log cannot be read`;
    const archive = gzipSync(await packTar([...files].map(([path, content]) => ({ path, content, mode: 0o600 }))), {
      level: 1,
    });
    const { exitCode, stdout } = await operator.attempt(
      scriptWithFolderCommand(survivor, { script: log.lastWrite }, `log-of-${source}.tar.gz`, archive),
    );
    if (exitCode !== 0 || !/^\d+$/.test(stdout.trim())) return `${unknownText}, since its log cannot be read`;
    const lastWriteIndex = Number(stdout);
    return lastWriteIndex <= survivorIndex
      ? null
      : `${source} has writes of ${database.short} up to index ${lastWriteIndex}, and ${survivor} only up to ${survivorIndex}`;
  },
});
