import { LabError } from '../../../../shared/errors.ts';
import type { FileChange } from '../../../../shared/model/evidence.ts';
import { escapeControlCharacters } from '../../../../shared/text/printable.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { buildNodeProgramCommand } from '../../../engines/commands/program.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import { baselineFolder } from './baseline-file.ts';
import { parseComparison } from './file-difference.ts';
import { listChanges } from './list-changes.ts';

const timeoutMs = 20_000;
const maxChanges = 20;
const maxNamedFolders = 3;

/** The exit codes of `baseline.pl`. */
const exitCodes = { noBaseline: 3, damagedBaseline: 4 };

/**
 * Compares the files of a node with its baseline. It runs one command, and keeps no state.
 * @param options.omitsRewrites leaves out the files that programs rewrite by themselves
 * @returns the changes, and whole sentences about what could not be compared
 * @throws LabError if the command cannot be run, or fails
 */
export async function readFileChanges(
  engine: Pick<NodeAccess, 'exec'>,
  { id, node, state }: Pick<FoundNode, 'id' | 'node' | 'state'>,
  { files }: Pick<Recipe, 'files'>,
  signal: AbortSignal,
  options: { readonly omitsRewrites?: boolean } = {},
): Promise<{ readonly changes: readonly FileChange[]; readonly gaps: readonly string[] }> {
  const giveUp = (reason: string) => ({ changes: [], gaps: [`The files of ${node} cannot be compared${reason}.`] });
  if (state === 'unreachable') return giveUp(' while the engine says nothing about it');
  if (state !== 'running') return giveUp(' while it is not running');
  const command = [...buildNodeProgramCommand('baseline'), 'compare', baselineFolder];
  const { exitCode, stdout, stderr, timedOut } = await engine.exec(id, command, { timeoutMs, signal, isPoll: true });
  if (exitCode === exitCodes.noBaseline)
    return giveUp(
      ', because they were not recorded after its deploy. An older version of Quorate or a script may have deployed it',
    );
  if (exitCode === exitCodes.damagedBaseline) return giveUp(`, because their record in ${baselineFolder} is damaged`);
  if (timedOut) throw new LabError('command/timeout', `The comparison took more than ${timeoutMs / 1000} s.`);
  if (exitCode !== 0)
    throw new LabError('command/failed', stderr.trim().split('\n').at(-1) || `The comparison ended with ${exitCode}.`);

  const { differences, unreadablePaths } = parseComparison(stdout);
  const changes = listChanges(differences, files, options);
  const omittedCount = changes.length - maxChanges;
  const namedFolders = [
    ...unreadablePaths.slice(0, maxNamedFolders).map(escapeControlCharacters),
    ...(unreadablePaths.length > maxNamedFolders ? ['other folders'] : []),
  ];
  return {
    changes: changes.slice(0, maxChanges),
    gaps: [
      ...(namedFolders.length > 0 ? [`Quorate may not read ${formatList(namedFolders)} on ${node}.`] : []),
      ...(omittedCount > 0
        ? [`${node} has ${omittedCount} more ${plural(omittedCount, 'change that is', 'changes that are')} not listed.`]
        : []),
    ],
  };
}
