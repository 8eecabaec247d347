import { Option, type Command } from 'commander';
import { allow, json, wantsJson, type Options, type Runner } from './verb-parts.ts';
import type { ImportOptions } from '../walkthroughs/import.ts';
import type { RunOptions } from '../walkthroughs/run.ts';

/** Declares `quorate walkthrough` and its subcommands, with their help texts. */
export function addWalkthroughVerbs(program: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  const walkthrough = program
    .command('walkthrough')
    .description('learn on a real lab, step by step, or write your own walkthroughs');
  walkthrough
    .command('list')
    .description('list the built-in walkthroughs, with your progress')
    .addOption(json())
    .action((options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.listWalkthroughs(cli)),
    );
  walkthrough
    .command('start')
    .description('start or continue a walkthrough; the app shows its steps')
    .argument('<name>', 'its name, or a file')
    .option('--lab <lab>', 'use this lab instead of a new one')
    .addOption(new Option('-y, --yes', 'do not ask before starting a file'))
    .addOption(allow())
    .addOption(json())
    .action((name: string, options: Options<{ lab?: string; yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.startWalkthrough(cli, name, options)),
    );
  walkthrough
    .command('validate')
    .description('check a file and print every mistake with its line')
    .argument('<file>')
    .addOption(json())
    .action((file: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.validate(cli, file)),
    );
  walkthrough
    .command('run')
    .description('play every command, solution and check on a new lab, then remove the lab')
    .argument('<file>')
    .option('--name <name>', 'name of the lab')
    .option('--keep', 'keep the lab')
    .addOption(new Option('-y, --yes', 'do not ask before a file gets rights over this machine, or a recipe runs'))
    .addOption(allow())
    .addOption(json())
    .action((file: string, options: Options<RunOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runWalkthroughFile(cli, file, options)),
    );
  walkthrough
    .command('import')
    .description('convert a scenario of Killercoda into a walkthrough')
    .argument('<scenario>', 'its folder, or its index.json')
    .option('--recipe <recipe>', 'the lab that it runs in', 'ovn-raft')
    .option('--out <file>', 'write the walkthrough to this new file instead of printing it')
    .action((path: string, options: ImportOptions) =>
      runner.withWorkbench(false, (cli, verbs) => verbs.importWalkthrough(cli, path, options)),
    );
  walkthrough
    .command('record')
    .description('record what is typed and done in a lab until Ctrl-C, as the draft of a walkthrough')
    .argument('<lab>')
    .option('--out <file>', 'write the draft to this file instead of printing it')
    .action((lab: string, options: { out?: string }) =>
      runner.withWorkbench(false, (cli, verbs) => verbs.recordWalkthrough(cli, lab, options)),
    );
}
