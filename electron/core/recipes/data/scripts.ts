import { LabError } from '../../../../shared/errors.ts';
import type { WorkspaceSetup } from '../../../engines/nodes/data-workspace.ts';
import type { NodeCommandResult } from '../../steps/step.ts';
import { nodeCommand } from '../commands.ts';
import type { LabContext } from '../lab.ts';
import { describeCommandFailure } from './commands.ts';
import { withLoadLock, type DataServer, type RecipeData } from './data.ts';
import { createProgressListener, parseDataDescription } from './description.ts';

/**
 * The bash scripts with which a recipe saves and loads data. A save runs `save`. A load runs `check`, `prepare` and
 * `load`, which get the user's files as arguments, and a copy of the first one as `$file`. The scripts run on the
 * server that accepts writes, share the folder `$work`, and print the lines that {@link parseDataDescription} parses.
 */
export interface DataScripts
  extends Pick<RecipeData, 'database' | 'accepts' | 'planSwitchToStagedData'>, WorkspaceSetup {
  /**
   * Saves the database to `$file`. If the script prints no `format` line, the script `check` is run to describe the
   * file.
   */
  readonly save: string;
  /** Describes the files, or fails with the reason why they cannot be loaded. */
  readonly check: string;
  /** Does the slow part of a load, which clients do not see yet. */
  readonly prepare: string | null;
  /**
   * Replaces all data atomically. If it fails, nothing has changed. With `planSwitchToStagedData`, it runs on every
   * member, and only stages the data for the switchover.
   */
  readonly load: string;
  readonly variables?: (lab: LabContext) => Readonly<Record<string, string>>;
}

/** One run of a script. */
export interface ScriptCall {
  readonly scriptName: 'save' | 'check' | 'prepare' | 'load';
  /**
   * A shell expression for the file that the script gets as `$file` and as its only argument. If unset, the script gets
   * the user's files.
   */
  readonly inputFile?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/**
 * Returns the path of a script's `$file`. Each script has its own folder for that file, since it may create other files
 * beside it.
 */
export const getScriptFilePath = ({ workspace }: DataServer, scriptName: ScriptCall['scriptName']): string =>
  `${workspace.folder}/own/${scriptName}/file`;

/**
 * Runs a script and shows its progress. A non-zero exit code is returned, not thrown.
 * @throws LabError 'command/timeout' | 'cancelled'
 */
export function attemptScript(scripts: DataScripts, server: DataServer, call: ScriptCall): Promise<NodeCommandResult> {
  const { workspace, operator, lab, note } = server;
  const scriptText = scripts[call.scriptName] ?? '';
  // Only pass the variables that the script mentions.
  const variables = Object.entries(scripts.variables?.(lab) ?? {}).filter(([name]) => scriptText.includes(name));
  const isLoad = call.scriptName === 'load';
  const fullText = [...buildPreamble(scripts, server, call), scriptText].join('\n');
  // A load is not interrupted if Quorate is killed: the mode `complete` lets it run on. It holds a lock meanwhile, by
  // which a later run can wait for its end.
  const command = {
    ...nodeCommand(workspace.node, ...workspace.scriptCommand(isLoad ? 'complete' : 'run', fullText)),
    environment: { ...Object.fromEntries(variables), ...call.environment },
  };
  return operator.attempt(isLoad ? withLoadLock(command) : command, createProgressListener(note));
}

/**
 * Returns the stdout of a script that succeeded.
 * @param failurePrefix the beginning of the error message, e.g. `shop.sql could not be loaded`
 * @throws LabError 'command/failed'
 */
export function requireSuccess(result: NodeCommandResult, failurePrefix: string, { workspace }: DataServer): string {
  if (result.exitCode === 0) return result.stdout;
  const { fix } = parseDataDescription(result.stdout);
  throw new LabError('command/failed', `${failurePrefix} on ${workspace.node}: ${describeCommandFailure(result)}`, {
    ...(result.stderr.trim().includes('\n') && { detail: result.stderr }),
    ...(fix !== null && { fix }),
  });
}

/**
 * Returns the shell lines that come before a script's own text. `save` only gets the path `$file`, to write to. The
 * other scripts get their arguments, and a copy of the first one as `$file`, which they may change. The files can be
 * large, so the copy is only made if the script mentions `$file`, or if the recipe only ever gets one plain file.
 */
function buildPreamble(
  scripts: DataScripts,
  server: DataServer,
  { scriptName, inputFile }: ScriptCall,
): readonly string[] {
  const setArguments = inputFile === undefined ? [] : [`set -- ${inputFile}`];
  const declareFile = `export file=${getScriptFilePath(server, scriptName)}; mkdir "\${file%/*}"`;
  if (scriptName === 'save') return [declareFile];
  // `accepts` lists the kinds of input beyond one plain file, such as archives or several files.
  const acceptsOnlyOneFile = scripts.accepts.length === 0;
  const needsFile = acceptsOnlyOneFile || /\$\{?file\b/.test(scripts[scriptName] ?? '');
  return needsFile ? [...setArguments, `${declareFile}; cp -r "$1" "$file"`] : setArguments;
}
