import type { Command } from 'commander';
import type { RunOptions } from '../run/run-options.ts';
import {
  addApprovalOptions,
  addCustomisationOptions,
  jsonOption,
  repeatableOption,
  wantsJson,
  type CommandRunner,
  type WithJsonOption,
} from './verb-parts.ts';

/** Declares `quorate run`, with its help texts. */
export function addRunVerb(program: Command, runner: CommandRunner): void {
  const command = program
    .command('run')
    .description("run your application on a lab's network, also during faults; returns its exit code")
    .argument('<lab>', 'a lab, or a lab file from which to deploy one for this run')
    .argument('[command...]', "after `--`; default: the image's own command")
    .requiredOption('--image <image>', 'the image of your application, which the engine must have')
    .option('--name <name>', 'the name of its node; default: app')
    .addOption(
      repeatableOption(
        '--mount <folder>',
        'mount a folder at /work and start there, or write FOLDER:PATH or FOLDER:PATH:ro',
      ),
    )
    .addOption(
      repeatableOption(
        '--env <name=value>',
        "set a variable; a name alone passes on its value here; NAME= removes one of Quorate's",
      ),
    )
    .option('--zone <zone>', 'put it into this zone of the lab')
    .option('--during <experiment>', 'run this built-in experiment or file meanwhile')
    .option('--seed <number>', 'instead of --during, choose the faults at random')
    .option(
      '--ready <text>',
      'start the faults after a line with this text or regular expression, in which a tag such as [READY] is text; default: at once',
    )
    .option('--all-faults', 'fail if the application exits before it has met every fault; the default')
    .option('--allow-missed-faults', 'pass even if the application exits with 0 before a later fault')
    .option(
      '--stop-signal <signal>',
      'after the faults, also send this signal, such as TERM, to a server that ignores its input',
    )
    .option(
      '--timeout <duration>',
      'with --during, the time to get ready, and to exit after the faults (default: 60s); otherwise the time to exit',
    )
    .option('--force', "let the experiment and its repairs erase data, including your application's")
    .option('--html <file>', 'also save the report with its plot as one HTML file')
    .addOption(repeatableOption('--set <key=value>', 'override a setting of the lab file'))
    .option('-n, --no-input', 'do not pass standard input on');
  addApprovalOptions(addCustomisationOptions(command))
    .addOption(jsonOption())
    .action((lab: string, words: string[], options: WithJsonOption<RunOptions>) => {
      if (!endsWithWords(program.args, words)) command.error('an option follows your command');
      return runner.withWorkbench(wantsJson(options), (cli, verbs) =>
        verbs.runApplicationCommand(cli, lab, words, options),
      );
    });
}

/** Whether the arguments end with the whole command. In `ls -n`, Commander would take `-n` for an option of Quorate. */
function endsWithWords(args: readonly string[], words: readonly string[]): boolean {
  const reverseWithoutSeparators = (list: readonly string[]) => list.filter((word) => word !== '--').toReversed();
  const lastArgs = reverseWithoutSeparators(args);
  return reverseWithoutSeparators(words).every((word, index) => word === lastArgs[index]);
}
