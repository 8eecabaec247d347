import type { Command } from 'commander';
import type { ApprovalOptions } from '../recipes/approve.ts';
import type { RecipeTestOptions } from '../recipes/test.ts';
import {
  addApprovalOptions,
  jsonOption,
  wantsJson,
  repeatableOption,
  type WithJsonOption,
  type CommandRunner,
} from './verb-parts.ts';

/** Declares `quorate recipe` and its subcommands, with their help texts. */
export function addRecipeVerbs(program: Command, runner: Pick<CommandRunner, 'withWorkbench'>): void {
  const recipe = program.command('recipe').description('write, test, add and remove recipes of your own');
  recipe
    .command('new')
    .description('create the folder ./NAME with a small working recipe to start from')
    .argument('<name>')
    .addOption(jsonOption())
    .action((name: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runRecipeNewCommand(cli, name)),
    );
  recipe
    .command('show')
    .description('print all files and privileges of a recipe folder; runs nothing')
    .argument('<recipe>', 'its folder, or its name')
    .addOption(jsonOption())
    .action((target: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.showRecipe(cli, target)),
    );
  addApprovalOptions(recipe.command('add'))
    .description('approve a recipe folder, and add it to the list of recipes; shows it and asks first')
    .argument('<folder>')
    .addOption(jsonOption())
    .action((folder: string, options: WithJsonOption<ApprovalOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.addRecipe(cli, folder, options)),
    );
  addRecipeTestVerb(recipe, runner);
  recipe
    .command('remove')
    .description('remove a recipe of your own, with its approvals; its labs keep working')
    .argument('<recipe>')
    .addOption(jsonOption())
    .action((name: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.removeRecipe(cli, name)),
    );
}

/** Declares `quorate recipe test`. */
function addRecipeTestVerb(recipe: Command, runner: Pick<CommandRunner, 'withWorkbench'>): void {
  const test = recipe
    .command('test')
    .description("prove a recipe's headline with real faults and writes, on temporary labs")
    .argument('<recipe>', 'its name, or its folder')
    .option('--quick', 'only the basics, the healthy lab and the tests of the recipe')
    .addOption(repeatableOption('--only <case>', 'run only this group or case, as named by --list'))
    .option('--list', 'print the cases, and run nothing')
    .option('--jobs <count>', 'how many labs to run in parallel (default: one for each core, at most 4)')
    .option('--keep', 'stop at the first failure, and keep its lab as it is')
    .option('--on <engine>', 'where the labs run, as for deploy')
    .option('--vm', 'with --on incus:NAME: virtual machines instead of containers');
  addApprovalOptions(test)
    .addOption(jsonOption())
    .action((target: string, options: WithJsonOption<RecipeTestOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.testRecipe(cli, target, options)),
    );
}
