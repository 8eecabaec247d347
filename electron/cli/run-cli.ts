import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommanderError } from 'commander';
import { toWireError } from '../../shared/errors.ts';
import { interruptSignal } from '../lib/interrupt.ts';
import { packageRoot } from '../lib/package-root.ts';
import { errorLines } from './cli.ts';
import { exitCodeOf } from './process/exit-code.ts';
import { guardOutput } from './process/guard-output.ts';
import { createProgram } from './program/program.ts';
import { withHelpOption, withOptionNames } from './program/usage.ts';
import { jsonOf } from './json/outputs.ts';

/**
 * Runs one command line and returns its exit code: 0 done, 1 failed, 2 bad input, 3 no engine; `exec` and
 * `shell` return the exit code of the command.
 * @param words without the names of node and script
 * @param unread aborts when the reader of the output is gone. This ends a command like Ctrl-C
 */
export async function runCli(words: readonly string[], unread: AbortSignal): Promise<number> {
  for (const stream of [process.stdout, process.stderr]) guardOutput(stream);
  const signal = AbortSignal.any([interruptSignal(), unread]);
  let code = 0;
  let isJson = false;
  let printed = false;
  const write = (text: string) => {
    printed = true;
    process.stdout.write(text);
  };
  const program = createProgram(
    {
      withWorkbench: async (json, verb, before) => {
        isJson = json;
        // Loaded only now, so that `--help`, `--version` and mistakes in the command need not wait for it.
        const { withEngine } = await import('./process/with-engine.ts');
        code = await withEngine(signal, async (cli, targets) => {
          await before?.(cli);
          const { inWorkbench } = await import('./process/in-workbench.ts');
          return (await inWorkbench({ json, write, signal }, verb, targets)) ?? 0;
        });
      },
      withEngine: async (verb, json = false) => {
        isJson = json;
        const { withEngine } = await import('./process/with-engine.ts');
        code = await withEngine(signal, verb);
      },
      print: write,
      serve: async (port) => {
        const { runServe } = await import('../web/run-serve.ts');
        await runServe(port, (line) => write(`${line}\n`), signal);
      },
    },
    version(),
  );
  try {
    await program.parseAsync(withHelpOption(program, words), { from: 'user' });
    return code;
  } catch (thrown) {
    // Commander has already printed the message. `--help` and `--version` also end here, with exit code 0.
    if (thrown instanceof CommanderError) return thrown.exitCode === 0 ? 0 : 2;
    const error = toWireError(thrown);
    if (isJson && !printed) write(`${jsonOf('error', { error })}\n`);
    process.stderr.write(`${withOptionNames(errorLines(error).join('\n'), words)}\n`);
    return exitCodeOf(error.code);
  }
}

function version(): string {
  const { version: found } = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as { version: string };
  return found;
}
