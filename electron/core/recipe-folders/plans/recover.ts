import { gzipSync } from 'node:zlib';
import { packTar } from '../../../lib/tar.ts';
import type { ReplicaComparer } from '../../recipes/guard/replica-comparer.ts';
import { tryRead } from '../../../lib/try-read.ts';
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
export function buildFolderRecoveryAction(file: RecipeFile, { steps, log: logSpec }: FileRecovery): RecipeAction {
  const mainDatabase = getMainDatabase(file);
  return recoverQuorumAction({
    databasesComparedByFiles: [], // All comparisons go through `createComparer`.
    // The databases that a failover manager needs describe the old members, so they are recreated instead of recovered.
    disposableDatabaseIds: file.databases.flatMap(({ promotedBy }) => promotedBy?.needs ?? []),
    createComparer: (request) =>
      mainDatabase.kind === 'majority'
        ? createLogComparer(mainDatabase.id, logSpec)
        : new FolderReplicaComparer(file, request),
    planSteps: (request) => {
      const nodes = [request.node];
      return new FileStepPlanner(file, request).plan({
        idPrefix: 'recover',
        steps,
        nodes,
        members: { allNodes: nodes, usableNodes: nodes, leader: request.node },
      });
    },
  });
}

/**
 * Creates a comparer that checks whether a lost node (`source`) has writes that the survivor lacks. It copies the lost
 * node's Raft log to the survivor, where the recipe's `lastWrite` script prints the index of the last write in it. That
 * is compared with the index that the survivor has applied, since a product may discard log entries that it has not
 * applied. The comparer returns a description of the missing writes, or null if there are none.
 * @param logSpec where the main database stores its log, and how to read it. Null if the recipe does not say
 */
export const createLogComparer = (mainDatabaseId: string, logSpec: FileRecovery['log']): ReplicaComparer => ({
  findMissingWrites: async (operator, { database, source, survivor }) => {
    const notKnownSentence = `It is not known whether ${source} has writes of ${database.short} that ${survivor} lacks`;
    const survivorIndex = findReplica(database, survivor)?.index ?? null;
    if (logSpec === null || database.id !== mainDatabaseId) return notKnownSentence;
    if (survivorIndex === null) return `${notKnownSentence}, since ${survivor} does not report its position`;
    // Null if the folder does not exist, and undefined if it cannot be read.
    const logFiles = await tryRead(operator.readFolder(source, logSpec.folder));
    // A lost node without the folder has no writes, unless the survivor lacks it too, because the logs are elsewhere.
    if (logFiles === null)
      return (await tryRead(operator.listFolder(survivor, logSpec.folder))) === null
        ? `${notKnownSentence}, since the logs are not in ${logSpec.folder}`
        : null;
    if (logFiles === undefined) return `${notKnownSentence}, since its log cannot be read`;
    const archive = gzipSync(await packTar([...logFiles].map(([path, content]) => ({ path, content, mode: 0o600 }))), {
      level: 1,
    });
    const { exitCode, stdout } = await operator.attempt(
      scriptWithFolderCommand(survivor, { script: logSpec.lastWrite }, `log-of-${source}.tar.gz`, archive),
    );
    if (exitCode !== 0 || !/^\d+$/.test(stdout.trim())) return `${notKnownSentence}, since its log cannot be read`;
    const lastWriteIndex = Number(stdout);
    return lastWriteIndex <= survivorIndex
      ? null
      : `${source} has writes of ${database.short} up to index ${lastWriteIndex}, and ${survivor} only up to ${survivorIndex}`;
  },
});
