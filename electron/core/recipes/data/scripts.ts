import { LabError } from '../../../../shared/errors.ts';
import type { WorkspaceSetup } from '../../../engines/nodes/data-workspace.ts';
import type { Printed } from '../../steps/step.ts';
import { on } from '../commands.ts';
import type { Lab } from '../lab.ts';
import { failureReason } from './commands.ts';
import { oneLoadAtATime, type DataServer, type RecipeData } from './data.ts';
import { progressReader, readDescription } from './description.ts';

/**
 * Scripts for bash, which run on the server that takes the writes. They get the user's files as arguments, the first
 * one also as `$file`, and share the folder `$work`. They print the lines of {@link readDescription}.
 */
export interface DataScripts extends Pick<RecipeData, 'database' | 'accepts' | 'switchOver'>, WorkspaceSetup {
  /** Writes `$file`. Unless it prints its `format`, `check` describes that file. */
  readonly save: string;
  /** Describes the files, or fails with the reason why they cannot be loaded. */
  readonly check: string;
  /** Does the slow part of a load, which clients do not see yet. */
  readonly prepare: string | null;
  /**
   * Replaces all data at one moment. If it fails, nothing has changed. With `switchOver`, it runs on every member, and
   * only prepares that.
   */
  readonly load: string;
  readonly variables?: (lab: Lab) => Readonly<Record<string, string>>;
}

/** One run of a script. */
export interface ScriptCall {
  readonly script: 'save' | 'check' | 'prepare' | 'load';
  /**
   * A shell word for the file that it gets as `$file`, and as its only argument. By default, it gets the user's files.
   */
  readonly input?: string;
  readonly environment?: Readonly<Record<string, string>>;
}

/** Where `save` writes. Each script has a folder of its own for `$file`, since it may put other files beside it. */
export const scriptFile = ({ workspace }: DataServer, script: ScriptCall['script']): string =>
  `${workspace.folder}/own/${script}/file`;

/** Whether the text of a script has `$name` or `${name}`. */
export const readsVariable = (script: string, name: 'file' | 'work'): boolean =>
  new RegExp(String.raw`\$\{?${name}\b`).test(script);

/** Runs a script, and shows its progress. @throws LabError 'command/timeout' | 'cancelled' */
export function attemptScript(scripts: DataScripts, server: DataServer, call: ScriptCall): Promise<Printed> {
  const { workspace, operator, lab, note } = server;
  const text = scripts[call.script] ?? '';
  const variables = Object.entries(scripts.variables?.(lab) ?? {}).filter(([name]) => text.includes(name));
  const isLoad = call.script === 'load';
  const script = [...preamble(scripts, server, call), text].join('\n');
  const command = {
    ...on(workspace.node, ...workspace.scriptCommand(isLoad ? 'complete' : 'run', script)),
    environment: { ...Object.fromEntries(variables), ...call.environment },
  };
  return operator.attempt(isLoad ? oneLoadAtATime(command) : command, progressReader(note));
}

/**
 * @param what the beginning of the message, e.g. `shop.sql could not be loaded`
 * @returns stdout
 * @throws LabError 'command/failed'
 */
export function requireSuccess(printed: Printed, what: string, { workspace }: DataServer): string {
  if (printed.exitCode === 0) return printed.stdout;
  const { fix } = readDescription(printed.stdout);
  throw new LabError('command/failed', `${what} on ${workspace.node}: ${failureReason(printed)}`, {
    ...(printed.stderr.trim().includes('\n') && { detail: printed.stderr }),
    ...(fix !== null && { fix }),
  });
}

/**
 * Provides `$file` as a copy, which the script may change. A script that reads its arguments needs no copy of large
 * files.
 */
function preamble(scripts: DataScripts, server: DataServer, { script, input }: ScriptCall): readonly string[] {
  const choice = input === undefined ? [] : [`set -- ${input}`];
  const file = `export file=${scriptFile(server, script)}; mkdir "\${file%/*}"`;
  if (script === 'save') return [file];
  const needsFile = scripts.accepts.length === 0 || readsVariable(scripts[script] ?? '', 'file');
  return needsFile ? [...choice, `${file}; cp -r "$1" "$file"`] : choice;
}
