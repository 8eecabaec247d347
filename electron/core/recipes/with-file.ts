import type { NodeCommand } from '../steps/step.ts';
import { on } from './commands.ts';

/** A script for bash in a node. */
export interface Scripted {
  readonly script: string;
  /** The words that run it as another user than root. */
  readonly asUser?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/**
 * Runs a script with a folder as `$file`, which is removed with the command, even if Quorate is killed. The script
 * comes first in the command, since screens cut off long lines.
 * @param name for screens
 * @param archive a tar file with gzip
 */
export function withFolder(
  node: string,
  { script, asUser = [], environment }: Scripted,
  name: string,
  archive: Buffer,
): NodeCommand {
  const frame = `own() (\n${script.trim()}\n)
folder=$(mktemp -d -p /var/tmp quorate-data.XXXXXX); trap 'rm -rf "$folder"' EXIT; export file=$folder/file
mkdir "$file"; base64 -d | tar -xzm --no-same-owner -C "$file"; own </dev/null`;
  return {
    ...on(node, ...asUser, 'bash', '-eu', '-o', 'pipefail', '-c', frame),
    ...(environment && { environment }),
    input: { name, text: archive.toString('base64') },
  };
}
