import type { EngineHealth } from '../../shared/model/engine.ts';
import { fromWireError, LabError, type WireError } from '../../shared/errors.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import { adaptAdvice, adaptCommandsInText } from '../../shared/shell/printed-commands.ts';
import type { CommandHistory } from '../core/runs/history/history.ts';
import type { OpenCapture } from '../features/captures/open-capture.ts';
import type { Engines, LabListing } from '../engines/engine.ts';
import type { NodeAccess } from '../engines/node-access.ts';
import type { Catalogue } from '../core/recipes/catalogue.ts';
import { formatJsonOutput, type OutputName, type OutputSource } from './json/outputs.ts';
import { getUserShell } from './process/user-shell.ts';
import { askInTerminal, canPrompt, forgetNotes, rememberNote } from './process/terminal.ts';
import type { OpenTrials } from '../features/trials/open-trials.ts';
import type { Applications } from '../features/applications/applications.ts';

/**
 * The context that every command of the command line receives: the backend's client, the standard streams and the abort
 * signal.
 */
export interface CliContext {
  readonly client: BackendClient;
  /**
   * A client that skips JSON serialisation. `quorate data` uses it, because converting its files to JSON and back would
   * double the time of a transfer.
   */
  readonly directClient: Pick<BackendClient, 'call' | 'subscribe'>;
  /** Direct access to the engine, for the commands that stream a process's bytes: `exec` and `shell`. */
  readonly engine: LabListing & NodeAccess & Pick<Engines, 'getForLab' | 'getByTarget' | 'networks'>;
  /**
   * Starts a packet capture. It bypasses `client`, because the program that reads the output of `quorate capture` can
   * be slow.
   */
  readonly openCapture: OpenCapture;
  /** Runs the application of `quorate run`. It bypasses `client` for the same reason. */
  readonly applications: Applications;
  /** Opens the trials of `quorate recipe test`. */
  readonly openTrials: OpenTrials;
  /** The command history, for the one change that bypasses `client`: a repair that is a command in a node. */
  readonly history: Pick<CommandHistory, 'store'>;
  /** The backend's recipe catalogue, for parsing the user's files. */
  readonly recipes: Catalogue;
  /** Ties each lab's name to the lab that has it now, so that the answer to a question cannot apply to a later one. */
  readonly bindExistingLabs?: () => Promise<void>;
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  /** The stream for progress, notes and errors. Only results go to stdout. */
  readonly stderr: NodeJS.WriteStream;
  /** Aborts at the first Ctrl-C, SIGTERM or SIGHUP, or when the reader of the output is gone. */
  readonly signal: AbortSignal;
  /** Whether the user passed `--json`. */
  readonly json: boolean;
  /** Writes a result to stdout. */
  readonly write: (text: string) => void;
}

/**
 * The smaller context of a command that only passes bytes to and from a node, and so does not start the whole backend.
 */
export interface EngineCliContext extends Pick<CliContext, 'stdin' | 'stdout' | 'stderr' | 'signal'> {
  readonly engine: CliContext['engine'];
  /** Searches for a container engine, and returns its health. */
  readonly detectEngine: () => Promise<EngineHealth>;
  /** Starts the whole backend for the duration of one request. */
  readonly withBackend: <T>(request: (cli: CliContext) => Promise<T>) => Promise<T>;
}

/** The outputs whose text is a file or a transcript, in which nothing may be rewritten. */
const verbatimOutputs: readonly OutputName[] = ['do', 'export', 'files', 'graph', 'recipe-show', 'script'];

/**
 * Prints a command's result to stdout. With `--json`, it prints one JSON document with only the public keys of the
 * output `outputName`. Otherwise it prints the lines from `formatLines`, with the commands in backticks adapted to
 * the user's shell.
 */
export function printResult<Name extends OutputName>(
  cli: CliContext,
  outputName: Name,
  result: OutputSource<Name>,
  formatLines: () => readonly string[],
): void {
  const jsonIndent = 2;
  const shell = verbatimOutputs.includes(outputName) ? 'posix' : getUserShell();
  const outputLines = cli.json
    ? [formatJsonOutput(outputName, result, jsonIndent)]
    : formatLines().map((line) => adaptCommandsInText(line, shell));
  cli.write(outputLines.map((line) => `${line}\n`).join(''));
  forgetNotes(cli);
}

/** Prints a message that is not part of the result to stderr. Commands in backticks are adapted to the user's shell. */
export function printNote(cli: CliContext, line: string): void {
  const note = `${adaptCommandsInText(line, getUserShell())}\n`;
  cli.stderr.write(note);
  rememberNote(cli, note);
}

/**
 * Checks that an engine responds.
 * @throws LabError 'engine/denied' | 'engine/unreachable' with the reason and the fix
 */
export async function requireEngine(cli: CliContext): Promise<void> {
  assertEngineReady(await cli.client.call('engine.look', {}));
}

/**
 * Checks that an engine's health is `ready`.
 * @throws LabError 'engine/denied' | 'engine/unreachable' with the reason and the fix
 */
export function assertEngineReady(health: EngineHealth): void {
  if (health.state === 'ready') return;
  const { tried: connectionAttempts } = health;
  const error: WireError = {
    code: health.state === 'denied' ? 'engine/denied' : 'engine/unreachable',
    message: health.message,
    ...(health.fix === '' ? {} : { fix: health.fix }),
    ...(connectionAttempts.length === 0 ? {} : { detail: connectionAttempts.join('\n') }),
  };
  throw fromWireError(error);
}

/** Formats an error for stderr: its message, detail and fix, followed by the further errors in `error.others`. */
export function formatErrorLines(error: WireError): string[] {
  const lines = [`quorate: ${adaptCommandsInText(error.message, getUserShell())}`];
  if (error.detail !== undefined && error.detail.trim() !== '')
    lines.push(
      ...error.detail
        .trimEnd()
        .split('\n')
        // The detail can be a stack trace, which repeats the message.
        .filter((line) => line !== error.message && line !== `Error: ${error.message}`)
        .map((line) => `  ${line}`),
    );
  if (error.fix !== undefined && error.fix !== '') lines.push(`  fix: ${adaptAdvice(error.fix, getUserShell())}`);
  return [...lines, ...(error.others ?? []).flatMap(formatErrorLines)];
}

/** Formats rows as aligned columns. The first row is the heading. */
export function formatTable(rows: readonly (readonly string[])[]): string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) =>
    row
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
}

/**
 * Asks for confirmation, unless the user passed `--yes`.
 * @param refusalMessage the error message if the user says no, e.g. `Nothing was removed.`
 * @throws LabError 'cancelled' if the user says no
 */
export async function requireConsent(
  cli: CliContext,
  options: { readonly yes?: true },
  question: string,
  refusalMessage: string,
): Promise<void> {
  if (options.yes !== true && !(await askYesOrNo(cli, question))) throw new LabError('cancelled', refusalMessage);
}

export { canPrompt };

/** Asks a yes-or-no question. A script without a terminal cannot answer, and means what it says, so that is a yes. */
export async function askYesOrNo(cli: CliContext, question: string): Promise<boolean> {
  if (!canPrompt(cli)) return true;
  await cli.bindExistingLabs?.();
  return /^y(es)?$/i.test((await askInTerminal(cli, `${question} [y/N] `)).trim());
}
