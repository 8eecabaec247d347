import { PassThrough } from 'node:stream';
import type { CliContext, EngineCliContext } from '../../../electron/cli/cli.ts';
import { createProgram } from '../../../electron/cli/program/program.ts';
import * as verbs from '../../../electron/cli/verbs.ts';
import { recipes } from '../../../electron/products/index.ts';

/** Creates the command line's program with no-op handlers: its commands parse their arguments, and then do nothing. */
export function createNoopProgram() {
  const nothing = () => Promise.resolve();
  return createProgram({ withWorkbench: nothing, withEngine: nothing, print: () => {}, serve: nothing }, '0.0.0');
}

/**
 * Runs Quorate's command line in this process against a test's backend, in a fake terminal whose user answers no to
 * every prompt.
 * @returns the verb's exit code or the error that it threw, with stdout and stderr
 */
export async function runCommandLineInProcess(
  backend: { readonly client: object; readonly engine?: object; readonly recipes?: object },
  ...args: readonly string[]
) {
  const result = { code: null as number | null, error: null as unknown, stdout: '', stderr: '' };
  const terminal = () => Object.assign(new PassThrough(), { isTTY: true });
  const [stdin, stderr] = [terminal(), terminal()];
  stderr.setEncoding('utf8').on('data', (text: string) => {
    result.stderr += text;
    if (text.includes('[y/N]')) setImmediate(() => stdin.write('n\n'));
  });
  const write = (text: string) => void (result.stdout += text);
  const context = {
    recipes,
    stdout: new PassThrough(),
    directClient: backend.client,
    ...backend,
    stdin,
    stderr,
    write,
    signal: new AbortController().signal,
  };
  const program = createProgram(
    {
      withWorkbench: async (json, verb) => {
        result.code = (await verb({ ...context, json } as unknown as CliContext, verbs)) ?? 0;
      },
      withEngine: async (verb) => {
        const detectEngine = () => (backend.client as CliContext['client']).call('engine.look', {});
        const withBackend: EngineCliContext['withBackend'] = (action) => action(context as unknown as CliContext);
        result.code = await verb({ ...context, detectEngine, withBackend } as unknown as EngineCliContext);
      },
      print: write,
      serve: () => Promise.resolve(),
    },
    '0.0.0',
  );
  await program.parseAsync(args, { from: 'user' }).catch((error: unknown) => (result.error = error));
  return result;
}
