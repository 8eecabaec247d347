import { Option, type Command } from 'commander';
import type { Cli, EngineCli } from '../cli.ts';
import type * as verbs from '../verbs.ts';

/** A command that needs the whole backend. Returns its exit code, or nothing for 0. */
export type WorkbenchVerb = (cli: Cli, all: typeof verbs) => Promise<number | void>;

/**
 * How the program runs its commands: with a workbench, with only the engines, or (`completion`, `serve`) with neither.
 */
export interface Runner {
  /** @param before runs while only the engines are loaded */
  withWorkbench(json: boolean, verb: WorkbenchVerb, before?: (cli: EngineCli) => Promise<void>): Promise<void>;
  /** `verb` returns the exit code. */
  withEngine(verb: (cli: EngineCli) => Promise<number>, json?: boolean): Promise<void>;
  print(text: string): void;
  serve(port: string): Promise<void>;
}

/** The parsed options of a command that has `--json`. */
export type Options<T> = T & { readonly json?: true };

/** The help of an argument that names a node. */
export const nodeHelp = 'the name of a node, or a role such as `leader` or `follower`';

/** The option `--json`. */
export const json = () => new Option('--json', 'print JSON');

/** The option `--yes`. */
export const yes = () => new Option('-y, --yes', 'do not ask for confirmation');

/** The option `--keep`. */
export const keep = () => new Option('--keep', 'if the command fails, keep what was created');

/** An option that can be repeated. Its value is a list. */
export const repeated = (flags: string, description: string) =>
  new Option(flags, `${description}; can be repeated`)
    .argParser((text, all: readonly string[]) => [...all, text])
    .default([], 'none');

/** The option `--allow`. */
export const allow = () =>
  repeated('--allow <need>', 'grant a recipe of your own this need, although it reaches beyond its containers');

/** Adds the options with which a recipe that is a folder is approved: `ApprovalOptions`. */
export const approvalOptions = (command: Command): Command =>
  command
    .addOption(yes())
    .addOption(allow())
    .option('--trust', "also approve later versions in the recipe's folder, until they need more privileges");

/** Whether `--json` was passed. */
export const wantsJson = (options: Options<object>) => options.json === true;
