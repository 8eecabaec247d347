import { gzipSync } from 'node:zlib';
import { packTar } from '../../../lib/tar.ts';
import { nodeCommand } from '../../recipes/commands.ts';
import { scriptWithFolderCommand } from '../../recipes/script-with-folder.ts';
import type { StoredMembershipReader, StoredMembershipRequest } from '../../recipes/stored-membership.ts';
import type { NodeCommand } from '../../steps/step.ts';
import type { FileDatabase, RecipeFile } from '../format/recipe-file.ts';
import { parseStatusLine } from '../observe/status-line.ts';
import { buildScriptArgv } from '../run-script.ts';
import { memberMarkerFile } from '../../recipes/by-hand.ts';

/**
 * Creates the reader of what a server of a recipe folder has stored about its cluster, from the key `stored` of its
 * database. A server that responds says the same in its status line, so its files are not read.
 */
export const createFolderMembershipReader =
  ({ databases }: RecipeFile): StoredMembershipReader =>
  async (operator, { databaseId, replica: { node, answers }, isNodeRunning, readBytes, runAnywhere }) => {
    if (answers) return 'unreadable';
    const { stored = null, leaderless = false } = databases.find(({ id }) => id === databaseId) ?? {};
    if (stored === null) return (await operator.readFile(node, memberMarkerFile)) === null ? 'none' : 'unreadable';
    const result = isNodeRunning
      ? await operator.attempt(buildInPlaceCommand(stored, node))
      : await runAnywhere(await buildCommandWithCopy(readBytes, stored, node));
    const line = result?.exitCode === 0 ? parseStatusLine(result.stdout) : null;
    if (line === null || !('status' in line)) return 'unreadable';
    const { cluster = null, members = [], leader, term = 0 } = line.status;
    if (leaderless && leader !== undefined)
      return { clusterId: cluster, servers: [], primary: { address: leader, term } };
    const servers = members.map(({ id, address = '', votes }) => ({
      id: id ?? address,
      address,
      role: votes === false ? 'learner' : 'voter',
    }));
    return servers.length === 0 ? 'none' : { clusterId: cluster, servers };
  };

type StoredKey = NonNullable<FileDatabase['stored']>;

const buildInPlaceCommand = ({ status }: StoredKey, node: string): NodeCommand => ({
  ...nodeCommand(node, ...buildScriptArgv(status, /* user */ null, /* timeoutMs, only for a user */ 0)),
  environment: { file: '/' },
});

/** Builds a command that brings a copy of a stopped node's files along. */
async function buildCommandWithCopy(
  readBytes: StoredMembershipRequest['readBytes'],
  { files, status: script }: StoredKey,
  node: string,
): Promise<NodeCommand> {
  const contents = await Promise.all(files.map(readBytes));
  const archive = await packTar(
    files.flatMap((path, index) => {
      const content = contents[index];
      return content == null ? [] : [{ path: path.slice(1), content, mode: 0o600 }];
    }),
  );
  return scriptWithFolderCommand(node, { script }, `files-of-${node}.tar.gz`, gzipSync(archive, { level: 1 }));
}
