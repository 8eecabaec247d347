import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/package-root.ts';

/** The name of a Perl program in `resources/node-programs/`. */
export type NodeProgram = 'agent' | 'relay' | 'pipe' | 'receive-files' | 'send-files';

const commands = new Map<NodeProgram, readonly string[]>();

/**
 * Builds the command that runs one of Quorate's Perl programs in a node. The source is passed as an argument, so
 * nothing has to be installed there.
 */
export function buildNodeProgramCommand(name: NodeProgram): readonly string[] {
  const cached = commands.get(name);
  if (cached !== undefined) return cached;
  const source = (file: string) => {
    const text = readFileSync(join(packageRoot, 'resources', 'node-programs', file), 'utf8');
    // The `#line` directive makes Perl report errors with this file name and the right line.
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
