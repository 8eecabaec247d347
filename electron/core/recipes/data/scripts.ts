import { LabError } from '../../../../shared/errors.ts';
import type { WorkspaceSetup } from '../../../engines/nodes/data-workspace.ts';
import type { NodeCommandResult } from '../../steps/step.ts';
import { nodeCommand } from '../commands.ts';
import type { LabContext } from '../lab.ts';
import { describeCommandFailure } from './commands.ts';
import { withLoadLock, type DataServer, type RecipeData } from './data.ts';
import { createProgressListener, parseDataDescription } from './description.ts';

/**
 * The bash scripts with which a recipe saves and loads data. They run on the server that accepts writes, and share the
 * folder `$work`. They get the user's files as arguments, and a copy of the first one as `$file`. They print the lines
 * that {@link parseDataDescription} parses.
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

/** Whether the text of a script has `$name` or `${name}`. */
export const readsVariable = (scriptText: string, name: 'file' | 'work'): boolean =>
  new RegExp(String.raw`\$\{?${name}\b`).test(scriptText);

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
  // In the mode `complete`, a load keeps running even if Quorate is killed.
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
 * Returns the shell lines that set a script's arguments, and copy the first argument to `$file`, so that the script may
 * change it. The copy is skipped if it is not needed, since the files can be large.
 */
function buildPreamble(
  scripts: DataScripts,
  server: DataServer,
  { scriptName, inputFile }: ScriptCall,
): readonly string[] {
  const setArguments = inputFile === undefined ? [] : [`set -- ${inputFile}`];
  const declareFile = `export file=${getScriptFilePath(server, scriptName)}; mkdir "\${file%/*}"`;
  if (scriptName === 'save') return [declareFile];
  // `accepts` lists optional features, such as archives or several files.
  const acceptsOnlyOneFile = scripts.accepts.length === 0;
  const needsFile = acceptsOnlyOneFile || readsVariable(scripts[scriptName] ?? '', 'file');
  return needsFile ? [...setArguments, `${declareFile}; cp -r "$1" "$file"`] : setArguments;
}
