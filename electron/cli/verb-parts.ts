import { Option } from 'commander';
import type { Cli } from './cli.ts';

/** How the program runs its commands: with a workbench, or (`completion`, `serve`) without one. */
export interface Runner {
  /** The exit code is the number that `verb` returns, or 0. */
  withWorkbench(json: boolean, verb: (cli: Cli) => Promise<number | void>): Promise<void>;
  print(text: string): void;
  serve(port: string): Promise<void>;
}

/** The parsed options of a command that has `--json`. */
export type Options<T> = T & { readonly json?: true };

/** The option `--json`. */
export const json = () => new Option('--json', 'print JSON');

/** The option `--yes`. */
export const yes = () => new Option('-y, --yes', 'do not ask for confirmation');

/** Whether `--json` was passed. */
export const wantsJson = (options: Options<object>) => options.json === true;
