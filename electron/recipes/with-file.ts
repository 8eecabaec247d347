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
 * The folder of `$file` is removed with the command, also if Quorate is killed. The script comes first, since screens cut off long lines.
 * @param before fills `$file`
 */
function around(node: string, { script, asUser = [], environment }: Scripted, before: string, after = ''): NodeCommand {
  const frame = `own() (\n${script.trim()}\n)
folder=$(mktemp -d -p /var/tmp quorate-data.XXXXXX); trap 'rm -rf "$folder"' EXIT; export file=$folder/file
${[before, 'own </dev/null', after].filter((line) => line !== '').join('; ')}`;
  return { ...on(node, ...asUser, 'bash', '-eu', '-o', 'pipefail', '-c', frame), ...(environment && { environment }) };
}

/** Runs a script with this content as `$file`. The size is checked because the input also ends if Quorate is killed. @param name for screens */
export const withFile = (node: string, scripted: Scripted, name: string, content: Buffer): NodeCommand => ({
  ...around(node, scripted, `base64 -d >"$file"; test "$(stat -c %s "$file")" = ${content.length}`),
  input: { name, text: content.toString('base64') },
});

/** The same with a folder as `$file`. @param archive a tar file with gzip */
export const withFolder = (node: string, scripted: Scripted, name: string, archive: Buffer): NodeCommand => ({
  ...around(node, scripted, 'mkdir "$file"; base64 -d | tar -xzm --no-same-owner -C "$file"'),
  input: { name, text: archive.toString('base64') },
});

/** Runs a script that writes `$file`. Its output is followed by a line with that file in Base64, and by one with its size. */
export const printingFile = (node: string, scripted: Scripted): NodeCommand =>
  around(node, scripted, '', 'echo; base64 -w0 "$file"; echo; stat -c %s "$file"');

/** The inverse of {@link printingFile}. Null if the output was cut off. */
export function readPrintedFile(output: string): { readonly said: string; readonly content: Buffer } | null {
  const lines = output.replace(/\n$/, '').split('\n');
  const [base64 = '', size] = lines.slice(-2);
  const content = Buffer.from(base64, 'base64');
  return String(content.length) === size ? { said: lines.slice(0, -2).join('\n'), content } : null;
}
