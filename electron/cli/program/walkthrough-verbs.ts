import { Option, type Command } from 'commander';
import { allowOption, jsonOption, wantsJson, type WithJsonOption, type CommandRunner } from './verb-parts.ts';
import type { WalkthroughImportOptions } from '../walkthroughs/import.ts';
import type { WalkthroughRunOptions } from '../walkthroughs/run.ts';

/** Declares `quorate walkthrough` and its subcommands, with their help texts. */
export function addWalkthroughVerbs(program: Command, runner: Pick<CommandRunner, 'withWorkbench'>): void {
  const walkthrough = program
    .command('walkthrough')
    .description('learn on a real lab, step by step, or write your own walkthroughs');
  walkthrough
    .command('list')
    .description('list the built-in walkthroughs, with your progress')
    .addOption(jsonOption())
    .action((options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.listWalkthroughs(cli)),
    );
  walkthrough
    .command('start')
    .description('start or continue a walkthrough; the app shows its steps')
    .argument('<name>', 'its name, or a file')
    .option('--lab <lab>', 'use this lab instead of a new one')
    .addOption(new Option('-y, --yes', 'do not ask for confirmation before starting a walkthrough from a file'))
    .addOption(allowOption())
    .addOption(jsonOption())
    .action((name: string, options: WithJsonOption<{ lab?: string; yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.startWalkthrough(cli, name, options)),
    );
  walkthrough
    .command('validate')
    .description('check a file and print every error with its line')
    .argument('<file>')
    .addOption(jsonOption())
    .action((file: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runValidateCommand(cli, file)),
    );
  walkthrough
    .command('run')
    .description('run every command, solution and check on a new lab, then remove the lab')
    .argument('<file>')
    .option('--name <name>', 'name of the lab')
    .option('--keep', 'keep the lab')
    .addOption(
      new Option('-y, --yes', 'do not ask before granting a file rights over this machine, or before running a recipe'),
    )
    .addOption(allowOption())
    .addOption(jsonOption())
    .action((file: string, options: WithJsonOption<WalkthroughRunOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runWalkthroughFile(cli, file, options)),
    );
  walkthrough
    .command('import')
    .description('convert a Killercoda scenario into a walkthrough')
    .argument('<scenario>', 'its folder, or its index.json')
    .option('--recipe <recipe>', 'the recipe of the lab that it runs in', 'ovn-raft')
    .option('--out <file>', 'write the walkthrough to this new file instead of printing it')
    .action((path: string, options: WalkthroughImportOptions) =>
      runner.withWorkbench(/* json */ false, (cli, verbs) => verbs.importWalkthrough(cli, path, options)),
    );
  walkthrough
    .command('record')
    .description('record what is typed and done in a lab until Ctrl-C, as the draft of a walkthrough')
    .argument('<lab>')
    .option('--out <file>', 'write the draft to this file instead of printing it')
    .action((lab: string, options: { out?: string }) =>
      runner.withWorkbench(/* json */ false, (cli, verbs) => verbs.recordWalkthrough(cli, lab, options)),
    );
}
