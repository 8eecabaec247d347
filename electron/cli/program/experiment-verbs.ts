import { Option, type Command } from 'commander';
import type { ExperimentOptions } from '../labs/experiment.ts';
import type { ReportOptions } from '../labs/report.ts';
import { json, wantsJson, yes, type Options, type Runner } from './verb-parts.ts';

const html = () => new Option('--html <file>', 'also save the report with its plot as one HTML file');

/** Declares `quorate experiment` and `quorate report`, with their help texts. */
export function addExperimentVerbs(program: Command, runner: Runner): void {
  program
    .command('experiment')
    .description('run a schedule of faults while a client on every node writes, and count what is lost')
    .argument('[lab]')
    .argument('[experiment]', 'a file, or one that is part of Quorate; without it and --seed, list these')
    .option('--seed <number>', 'draw the faults at random; the same seed gives the same schedule')
    .option('--dry-run', 'only print the schedule')
    .option('--force', 'also if its faults or actions would erase data that the clients did not write')
    .addOption(html())
    .addOption(yes())
    .addOption(json())
    .action((lab: string | undefined, name: string | undefined, options: Options<ExperimentOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.experiment(cli, lab, name, options)),
    );
  program
    .command('report')
    .description('show the report of an experiment again, or compare several')
    .argument('[id...]', 'default: compare all')
    .addOption(html())
    .addOption(json())
    .action((ids: readonly string[], options: Options<ReportOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.report(cli, ids, options)),
    );
}
