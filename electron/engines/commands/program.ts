import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/package-root.ts';

/** A file in `resources/node-programs/`. */
export type NodeProgram = 'agent' | 'relay' | 'pipe' | 'receive-files' | 'send-files';

const commands = new Map<NodeProgram, readonly string[]>();

/**
 * The command that starts one of our Perl programs in a node. The program is an argument, so nothing has to be
 * installed there.
 */
export function nodeProgram(name: NodeProgram): readonly string[] {
  const known = commands.get(name);
  if (known !== undefined) return known;
  const source = (file: string) => {
    const text = readFileSync(join(packageRoot, 'resources', 'node-programs', file), 'utf8');
    // Error messages then contain this file name and the right line.
    return `#line 1 "${file}"\n${text}`;
  };
  const files = ['frames', ...(name.endsWith('-files') ? ['drafts'] : []), name];
  const command = [
    'perl',
    '-e',
    files.map((file) => source(`${file}.pl`)).join(''),
    ...(name === 'agent' ? [source('drafts.pl')] : []),
  ];
  commands.set(name, command);
  return command;
}
