import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageRoot } from '../../lib/package-root.ts';

/** The name of a Perl program in `resources/node-programs/`. */
export type NodeProgram =
  | 'agent'
  | 'relay'
  | 'pipe'
  | 'receive-files'
  | 'send-files'
  | 'stage-files'
  | 'carry-files'
  | 'baseline'
  | 'starvation'
  | 'read-ranges';

/** The libraries that precede each program. `frames.pl` has the protocol, and `drafts.pl` helps to transfer files. */
const librariesByProgram: Readonly<Record<NodeProgram, readonly string[]>> = {
  agent: ['frames'],
  relay: ['frames'],
  pipe: ['frames'],
  'receive-files': ['frames', 'drafts'],
  'send-files': ['frames', 'drafts'],
  'stage-files': [],
  'carry-files': [],
  baseline: [],
  starvation: [],
  'read-ranges': [],
};

const commandCache = new Map<NodeProgram, readonly string[]>();

/**
 * Builds the command that runs one of Quorate's Perl programs in a node. The source is passed as an argument, so
 * nothing has to be installed there.
 */
export function buildNodeProgramCommand(name: NodeProgram): readonly string[] {
  const cached = commandCache.get(name);
  if (cached !== undefined) return cached;
  const readSource = (file: string) => {
    const text = readFileSync(join(packageRoot, 'resources', 'node-programs', file), 'utf8');
    // The `#line` directive makes Perl report errors with this file name and the right line.
    return `#line 1 "${file}"\n${text}`;
  };
  const files = [...librariesByProgram[name], name];
  const command = [
    'perl',
    '-e',
    files.map((file) => readSource(`${file}.pl`)).join(''),
    // The agent gets the source of `drafts.pl` as an argument, and not as a library.
    ...(name === 'agent' ? [readSource('drafts.pl')] : []),
  ];
  commandCache.set(name, command);
  return command;
}
