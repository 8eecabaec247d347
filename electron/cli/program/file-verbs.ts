import { Option, type Command } from 'commander';
import type { ApplyOptions } from '../labs/apply.ts';
import type { FilesOptions } from '../labs/files.ts';
import { addRecipeVerbs } from './recipe-verbs.ts';
import { allow, json, wantsJson, yes, type Options, type Runner } from './verb-parts.ts';
import { addChallengeVerbs } from './challenge-verbs.ts';
import { addWalkthroughVerbs } from './walkthrough-verbs.ts';

/**
 * Declares the commands that work with files, with their help texts: `validate`, `export`, `apply`, `script` and
 * `files`, and the groups for recipes, walkthroughs and challenges.
 */
export function addFileVerbs(program: Command, runner: Runner): void {
  addRecipeVerbs(program, runner);
  addWalkthroughVerbs(program, runner);
  addChallengeVerbs(program, runner);
  program
    .command('validate')
    .description('check a lab file, preseed, walkthrough or recipe, and print every mistake with its line')
    .argument('<file>')
    .addOption(json())
    .action((file: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.validate(cli, file)),
    );
  program
    .command('export')
    .description('print the lab file of a lab')
    .argument('<lab>')
    .addOption(json())
    .action((lab: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.exportLab(cli, lab)),
    );
  program
    .command('apply')
    .description('show how a lab file differs from its lab; add or remove nodes, and run new actions')
    .argument('<file>')
    .option('--name <name>', 'the lab, if the file names none or another')
    .option('--dry-run', 'only show the differences')
    .addOption(
      new Option('--interrupted <what>', 'what to do with an action that has not ended').choices(['repeat', 'skip']),
    )
    .addOption(yes())
    .addOption(allow())
    .addOption(json())
    .action((file: string, options: Options<ApplyOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.apply(cli, file, options)),
    );
  program
    .command('script')
    .description('print the commands that deploy a lab, as a shell script')
    .argument('<lab>', "a lab, a recipe, or a recipe's folder")
    .addOption(json())
    .action((target: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.script(cli, target)),
    );
  program
    .command('files')
    .alias('preseed')
    .description('print the files that a lab was deployed with, e.g. the preseeds of LXD')
    .argument('<lab>')
    .argument('[file]', 'the name of one file')
    .option('--node <node>', 'only the files of this node')
    .addOption(json())
    .action((lab: string, file: string | undefined, options: Options<FilesOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.files(cli, lab, file, options)),
    );
}
