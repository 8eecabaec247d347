import type { NodeCommand } from '../steps/step.ts';
import { nodeCommand } from './commands.ts';

/** A bash script to run in a node. */
export interface NodeScript {
  readonly script: string;
  /** The command prefix that runs the script as a user other than root. */
  readonly asUserPrefix?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/**
 * Builds a command that unpacks an archive into a temporary folder, and runs a script with the path of that folder in
 * `$file`. The folder is removed when the command exits, even if Quorate is killed.
 * @param archiveName the name that users see
 * @param archive a gzipped tar file
 */
export function scriptWithFolderCommand(
  node: string,
  { script, asUserPrefix = [], environment }: NodeScript,
  archiveName: string,
  archive: Buffer,
): NodeCommand {
  // The wrapper defines the script as the shell function `own`, unpacks the archive from standard input, and calls that
  // function. The script comes first, so that it stays visible where a screen truncates the command.
  const wrapper = `own() (\n${script.trim()}\n)
folder=$(mktemp -d -p /var/tmp quorate-data.XXXXXX); trap 'rm -rf "$folder"' EXIT; export file=$folder/file
mkdir "$file"; base64 -d | tar -xzm --no-same-owner -C "$file"; own </dev/null`;
  return {
    ...nodeCommand(node, ...asUserPrefix, 'bash', '-eu', '-o', 'pipefail', '-c', wrapper),
    ...(environment && { environment }),
    input: { name: archiveName, text: archive.toString('base64') },
  };
}
