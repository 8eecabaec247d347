import { Option, type Command } from 'commander';
import type { CliContext, EngineCliContext } from '../cli.ts';
import type * as verbs from '../verbs.ts';

/**
 * The implementation of a verb that needs the whole backend. It gets the module with all verbs, which is loaded on
 * demand. Returns the exit code, or nothing for 0.
 */
export type WorkbenchVerb = (cli: CliContext, allVerbs: typeof verbs) => Promise<number | void>;

/**
 * Runs the verbs that the `*-verbs.ts` files declare, loading only what each needs: the whole backend (the workbench),
 * only the engines, or neither.
 */
export interface CommandRunner {
  /** Runs a verb with the whole backend. @param preflight runs first, while only the engines are loaded */
  withWorkbench(
    printsJson: boolean,
    verb: WorkbenchVerb,
    preflight?: (cli: EngineCliContext) => Promise<void>,
  ): Promise<void>;
  /** Runs a verb with only the engines. The verb returns the exit code. */
  withEngine(verb: (cli: EngineCliContext) => Promise<number>, printsJson?: boolean): Promise<void>;
  /** Prints the output of a verb that needs neither, such as `completion`. */
  print(text: string): void;
  /** Runs `quorate serve`. */
  serve(port: string): Promise<void>;
}

/** The parsed options of a command that has `--json`. */
export type WithJsonOption<T> = T & { readonly json?: true };

/** The help text of an argument that names a node. */
export const nodeArgumentHelp = 'the name of a node, or a role such as `leader` or `follower`';

/** Creates the option `--json`. */
export const jsonOption = () => new Option('--json', 'print JSON');

/** Creates the option `--yes`. */
export const yesOption = () => new Option('-y, --yes', 'do not ask for confirmation');

/** Creates the option `--keep`. */
export const keepOption = () => new Option('--keep', 'if the command fails, keep what was created');

/** Creates an option that can be repeated. Its value is a list. */
export const repeatableOption = (flags: string, description: string) =>
  new Option(flags, `${description}; can be repeated`)
    .argParser((text, earlierValues: readonly string[]) => [...earlierValues, text])
    .default([], 'none');

/** Adds the options with which a new lab gets the user's own packages, build, parameters and data. */
export const addCustomisationOptions = (command: Command): Command =>
  addSecretOptions(command)
    .addOption(
      repeatableOption('--package <name>', 'install this package of Debian, or this .deb file, in the node image'),
    )
    .option('--layer <folder>', 'build the Dockerfile in this folder on the node image')
    .addOption(repeatableOption('--config <key=value>', "a parameter of the product's own, for every member"))
    .addOption(repeatableOption('--data <path>', 'load this file or folder once the lab is healthy'));

/** Adds the options that give the values of markers. */
export const addSecretOptions = (
  command: Command,
  help = 'the value of the marker <secret:NAME>; else it is asked for',
): Command =>
  command
    .addOption(repeatableOption('--secret <name=value>', help))
    .addOption(repeatableOption('--secret-file <name=path>', 'like --secret, with the value in a file'));

/** Creates the option `--allow`. */
export const allowOption = () =>
  repeatableOption(
    '--allow <need>',
    'grant a privilege that reaches beyond the containers: containers, namespaces, open-network, or another need of a recipe folder',
  );

/** Adds the options that approve a recipe folder (`ApprovalOptions`) to a command. */
export const addApprovalOptions = (command: Command): Command =>
  command
    .addOption(yesOption())
    .addOption(allowOption())
    .option('--trust', "also approve later versions in the recipe's folder, until they need more privileges");

/** Whether `--json` was passed. */
export const wantsJson = (options: WithJsonOption<object>) => options.json === true;

/** The help text of an argument that can also select several nodes. */
export const targetArgumentHelp = 'the name of a node or zone, or a role such as `leader` or `follower`';
