import { Option, type Command } from 'commander';
import type { ApplyOptions } from '../labs/apply.ts';
import type { FilesOptions } from '../labs/files.ts';
import { addRecipeVerbs } from './recipe-verbs.ts';
import {
  addSecretOptions,
  allowOption,
  jsonOption,
  wantsJson,
  yesOption,
  type WithJsonOption,
  type CommandRunner,
} from './verb-parts.ts';
import { addChallengeVerbs } from './challenge-verbs.ts';
import { addWalkthroughVerbs } from './walkthrough-verbs.ts';

/**
 * Declares the commands that work with files, with their help texts: `validate`, `export`, `apply`, `script` and
 * `files`, and the groups for recipes, walkthroughs and challenges.
 */
export function addFileVerbs(program: Command, runner: CommandRunner): void {
  addRecipeVerbs(program, runner);
  addWalkthroughVerbs(program, runner);
  addChallengeVerbs(program, runner);
  program
    .command('validate')
    .description('check a lab file, preseed, walkthrough or recipe, and print every error with its line')
    .argument('<file>')
    .addOption(jsonOption())
    .action((file: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runValidateCommand(cli, file)),
    );
  program
    .command('export')
    .description('print the lab file of a lab')
    .argument('<lab>')
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.exportLab(cli, lab)),
    );
  addSecretOptions(program.command('apply'))
    .description('show how a lab file differs from its lab; add or remove nodes, and run new actions')
    .argument('<file>')
    .option('--name <name>', 'the lab to change; overrides the name in the file')
    .option('--dry-run', 'only show the differences')
    .addOption(
      new Option('--interrupted <what>', 'what to do with an action that an earlier apply did not finish').choices([
        'repeat',
        'skip',
      ]),
    )
    .addOption(yesOption())
    .addOption(allowOption())
    .addOption(jsonOption())
    .action((file: string, options: WithJsonOption<ApplyOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runApplyCommand(cli, file, options)),
    );
  program
    .command('script')
    .description('print the commands that deploy a lab, as a shell script')
    .argument('<lab>', "a lab, a recipe, or a recipe's folder")
    .addOption(jsonOption())
    .action((target: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runScriptCommand(cli, target)),
    );
  program
    .command('files')
    .alias('preseed')
    .description('print the files that a lab was deployed with, e.g. the preseeds of LXD')
    .argument('<lab>')
    .argument('[file]', 'the name of one file')
    .option('--node <node>', 'only the files of this node')
    .addOption(jsonOption())
    .action((lab: string, file: string | undefined, options: WithJsonOption<FilesOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runFilesCommand(cli, lab, file, options)),
    );
}
