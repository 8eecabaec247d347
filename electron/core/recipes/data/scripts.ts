import { LabError } from '../../../../shared/errors.ts';
import type { WorkspaceSetup } from '../../../engines/nodes/data-workspace.ts';
import type { NodeCommandResult } from '../../steps/step.ts';
import { on } from '../commands.ts';
import type { LabContext } from '../lab.ts';
import { describeCommandFailure } from './commands.ts';
import { withLoadLock, type DataServer, type RecipeData } from './data.ts';
import { createProgressListener, parseDataDescription } from './description.ts';

/**
 * The bash scripts with which a recipe saves and loads data. They run on the server that accepts writes, get the user's
 * files as arguments (the first one also as `$file`), and share the folder `$work`. They print the lines that
 * {@link parseDataDescription} parses.
 */
export interface DataScripts extends Pick<RecipeData, 'database' | 'accepts' | 'switchOver'>, WorkspaceSetup {
  /** Saves the database to `$file`. Unless the script prints a `format` line, `check` describes that file. */
  readonly save: string;
  /** Describes the files, or fails with the reason why they cannot be loaded. */
  readonly check: string;
  /** Does the slow part of a load, which clients do not see yet. */
  readonly prepare: string | null;
  /**
   * Replaces all data atomically. If it fails, nothing has changed. With `switchOver`, it runs on every member, and
   * only stages the data for the switchover.
   */
  readonly load: string;
  readonly variables?: (lab: LabContext) => Readonly<Record<string, string>>;
}

/** One run of a script. */
export interface ScriptCall {
  readonly script: 'save' | 'check' | 'prepare' | 'load';
  /**
   * A shell expression for the file that the script gets as `$file` and as its only argument. By default, it gets the
   * user's files.
   */
  readonly input?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/**
 * Returns the path of a script's `$file`, which is where `save` writes. Each script has a folder of its own for it,
 * since it may put other files beside it.
 */
export const getScriptFilePath = ({ workspace }: DataServer, script: ScriptCall['script']): string =>
  `${workspace.folder}/own/${script}/file`;

/** Whether the text of a script has `$name` or `${name}`. */
export const readsVariable = (script: string, name: 'file' | 'work'): boolean =>
  new RegExp(String.raw`\$\{?${name}\b`).test(script);

/**
 * Runs a script and shows its progress. A non-zero exit code is returned, not thrown.
 * @throws LabError 'command/timeout' | 'cancelled'
 */
export function attemptScript(scripts: DataScripts, server: DataServer, call: ScriptCall): Promise<NodeCommandResult> {
  const { workspace, operator, lab, note } = server;
  const text = scripts[call.script] ?? '';
  // Only pass the variables that the script mentions.
  const variables = Object.entries(scripts.variables?.(lab) ?? {}).filter(([name]) => text.includes(name));
  const isLoad = call.script === 'load';
  const script = [...buildPreamble(scripts, server, call), text].join('\n');
  // In the mode `complete`, a load keeps running even if Quorate is killed.
  const command = {
    ...on(workspace.node, ...workspace.scriptCommand(isLoad ? 'complete' : 'run', script)),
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
 * Returns the shell lines that set a script's arguments and provide `$file` as a copy, which the script may change. The
 * copy is skipped for a script that only reads its arguments, since the files can be large.
 */
function buildPreamble(scripts: DataScripts, server: DataServer, { script, input }: ScriptCall): readonly string[] {
  const setArguments = input === undefined ? [] : [`set -- ${input}`];
  const declareFile = `export file=${getScriptFilePath(server, script)}; mkdir "\${file%/*}"`;
  if (script === 'save') return [declareFile];
  // A recipe that accepts no extra features (`accepts`) always gets `$file`.
  const needsFile = scripts.accepts.length === 0 || readsVariable(scripts[script] ?? '', 'file');
  return needsFile ? [...setArguments, `${declareFile}; cp -r "$1" "$file"`] : setArguments;
}
