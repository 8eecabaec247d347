import { PassThrough } from 'node:stream';
import type { Cli, EngineCli } from '../../../electron/cli/cli.ts';
import { createProgram } from '../../../electron/cli/program/program.ts';
import * as verbs from '../../../electron/cli/verbs.ts';
import { recipes } from '../../../electron/products/index.ts';

/** The definitions of all commands. They parse their arguments, and then do nothing. */
export function idleProgram() {
  const nothing = () => Promise.resolve();
  return createProgram({ withWorkbench: nothing, withEngine: nothing, print: () => {}, serve: nothing }, '0.0.0');
}

/**
 * Runs a command line on a backend of a test, in a terminal whose user answers every question with no.
 * @returns the exit code that the verb returned, or the error that it threw, and both outputs
 */
export async function commandLine(
  backend: { readonly client: object; readonly engine?: object; readonly recipes?: object },
  ...words: readonly string[]
) {
  const result = { code: null as number | null, error: null as unknown, stdout: '', stderr: '' };
  const terminal = () => Object.assign(new PassThrough(), { isTTY: true });
  const [stdin, stderr] = [terminal(), terminal()];
  stderr.setEncoding('utf8').on('data', (text: string) => {
    result.stderr += text;
    if (text.includes('[y/N]')) setImmediate(() => stdin.write('n\n'));
  });
  const write = (text: string) => void (result.stdout += text);
  const given = {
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
        result.code = (await verb({ ...given, json } as unknown as Cli, verbs)) ?? 0;
      },
      withEngine: async (verb) => {
        const look = () => (backend.client as Cli['client']).call('engine.look', {});
        const withBackend: EngineCli['withBackend'] = (ask) => ask(given as unknown as Cli);
        result.code = await verb({ ...given, look, withBackend } as unknown as EngineCli);
      },
      print: write,
      serve: () => Promise.resolve(),
    },
    '0.0.0',
  );
  await program.parseAsync(words, { from: 'user' }).catch((error: unknown) => (result.error = error));
  return result;
}
