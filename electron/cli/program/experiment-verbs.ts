import { Option, type Command } from 'commander';
import type { ExperimentOptions } from '../labs/experiment.ts';
import type { ReportOptions } from '../labs/report.ts';
import { jsonOption, wantsJson, yesOption, type WithJsonOption, type CommandRunner } from './verb-parts.ts';

const htmlOption = () => new Option('--html <file>', 'also save the report with its plot as one HTML file');

/** Declares `quorate experiment` and `quorate report`, with their help texts. */
export function addExperimentVerbs(program: Command, runner: CommandRunner): void {
  program
    .command('experiment')
    .description('run a schedule of faults while a client on every node writes, and count the lost writes')
    .argument('[lab]')
    .argument(
      '[experiment]',
      'a file, or a built-in experiment; if neither this nor --seed is given, list the built-in ones',
    )
    .option('--seed <number>', 'choose the faults at random; the same seed gives the same schedule')
    .option('--dry-run', 'only print the schedule')
    .option('--force', 'run it even if its faults or actions would erase data that the clients did not write')
    .addOption(htmlOption())
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((lab: string | undefined, name: string | undefined, options: WithJsonOption<ExperimentOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runExperimentCommand(cli, lab, name, options)),
    );
  program
    .command('report')
    .description('show the report of an experiment again, or compare several')
    .argument('[id...]', 'the ids of the experiments; default: compare all')
    .addOption(htmlOption())
    .addOption(jsonOption())
    .action((ids: readonly string[], options: WithJsonOption<ReportOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runReportCommand(cli, ids, options)),
    );
}
