import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommanderError } from 'commander';
import { toWireError } from '../../shared/errors.ts';
import { createInterruptSignal } from '../lib/interrupt.ts';
import { packageRoot } from '../lib/package-root.ts';
import { formatErrorLines, type EngineCliContext } from './cli.ts';
import { getExitCodeForError } from './process/exit-code.ts';
import { escapeControlCharactersOnWrite } from './process/guard-output.ts';
import { createProgram } from './program/program.ts';
import { withHelpOption, withOptionNames } from './program/usage.ts';
import type { WorkbenchVerb } from './program/verb-parts.ts';
import { formatJsonOutput } from './json/outputs.ts';

/**
 * Runs one command line and returns its exit code: 0 success, 1 failure, 2 invalid input, 3 no engine. `exec` and
 * `shell` return the exit code of the command in the node.
 * @param argv the arguments, without the paths of Node.js and the script
 * @param outputClosed aborts when the reader of the output is gone, which stops the command as Ctrl-C does
 */
export async function runCli(argv: readonly string[], outputClosed: AbortSignal): Promise<number> {
  for (const stream of [process.stdout, process.stderr]) escapeControlCharactersOnWrite(stream);
  const signal = AbortSignal.any([createInterruptSignal(), outputClosed]);
  let exitCode = 0;
  let isJsonOutput = false;
  let hasWrittenOutput = false;
  let typedLabs: readonly string[] = [];
  const write = (text: string) => {
    hasWrittenOutput = true;
    process.stdout.write(text);
  };
  const rethrowWithLabSuggestion =
    ({ engine }: EngineCliContext) =>
    async (error: unknown): Promise<never> => {
      throw await (await import('./labs/suggest-lab.ts')).withLabSuggestion(error, engine, typedLabs);
    };
  // Declares the commands for the Commander library. Each command runs through one of these callbacks.
  const program = createProgram(
    {
      // Runs a command with the whole backend. `prepareWithEngine` runs first, while only the engine is available.
      withWorkbench: async (wantsJson, runCommand, prepareWithEngine) => {
        isJsonOutput = wantsJson;
        // Imported lazily, so that `--help`, `--version` and usage errors do not wait for it to load.
        const { withEngine } = await import('./process/with-engine.ts');
        exitCode = await withEngine(signal, async (cli, engineTargets) => {
          await prepareWithEngine?.(cli);
          const { runWithWorkbench } = await import('./process/in-workbench.ts');
          // The backend closes the engines, so the suggestion has to be made while it runs.
          const verb: WorkbenchVerb = (...args) => runCommand(...args).catch(rethrowWithLabSuggestion(cli));
          return (await runWithWorkbench({ json: wantsJson, write, signal }, verb, engineTargets)) ?? 0;
        });
      },
      // Runs a command that needs only the engine.
      withEngine: async (runCommand, wantsJson = false) => {
        isJsonOutput = wantsJson;
        const { withEngine } = await import('./process/with-engine.ts');
        exitCode = await withEngine(signal, (cli) => runCommand(cli).catch(rethrowWithLabSuggestion(cli)));
      },
      print: write,
      serve: async (port) => {
        const { runServe } = await import('../web/run-serve.ts');
        await runServe(port, (line) => write(`${line}\n`), signal);
      },
    },
    readVersion(),
  );
  program.hook('preAction', (_program, { registeredArguments, processedArgs }) => {
    typedLabs = registeredArguments.flatMap((argument, index) =>
      argument.name() === 'lab' ? ((processedArgs[index] as string | string[] | undefined) ?? []) : [],
    );
  });
  try {
    await program.parseAsync(withHelpOption(program, argv), { from: 'user' });
    return exitCode;
  } catch (thrown) {
    // Commander has already printed the message. `--help` and `--version` also end here, with exit code 0.
    if (thrown instanceof CommanderError) return thrown.exitCode === 0 ? 0 : 2;
    const error = toWireError(thrown);
    // With `--json`, the error is also the output, unless the command has already printed a result.
    if (isJsonOutput && !hasWrittenOutput) write(`${formatJsonOutput('error', { error })}\n`);
    process.stderr.write(`${withOptionNames(formatErrorLines(error).join('\n'), argv)}\n`);
    return getExitCodeForError(error.code);
  }
}

function readVersion(): string {
  const { version: packageVersion } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as {
    version: string;
  };
  return packageVersion;
}
