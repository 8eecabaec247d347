import type { Command } from 'commander';
import type { ApprovalOptions } from '../recipes/approve.ts';
import type { RecipeTestOptions } from '../recipes/test.ts';
import { approvalOptions, json, wantsJson, repeated, type Options, type Runner } from './verb-parts.ts';

/** Declares `quorate recipe` and its subcommands, with their help texts. */
export function addRecipeVerbs(program: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  const recipe = program.command('recipe').description('write, test, add and remove recipes of your own');
  recipe
    .command('new')
    .description('write a small recipe that works into the folder ./NAME, to start from')
    .argument('<name>')
    .addOption(json())
    .action((name: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.newRecipe(cli, name)),
    );
  recipe
    .command('show')
    .description('print all files and privileges of a recipe that is a folder; runs nothing')
    .argument('<recipe>', 'its folder, or its name')
    .addOption(json())
    .action((target: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.showRecipe(cli, target)),
    );
  approvalOptions(recipe.command('add'))
    .description('approve a recipe, and list it under its name; shows it and asks first')
    .argument('<folder>')
    .addOption(json())
    .action((folder: string, options: Options<ApprovalOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.addRecipe(cli, folder, options)),
    );
  addRecipeTestVerb(recipe, runner);
  recipe
    .command('remove')
    .description('remove a recipe of your own, with its approvals; its labs keep working')
    .argument('<recipe>')
    .addOption(json())
    .action((name: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.removeRecipe(cli, name)),
    );
}

/** Declares `quorate recipe test`. */
function addRecipeTestVerb(recipe: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  const test = recipe
    .command('test')
    .description("prove a recipe's verdict with real faults and writes, on labs of its own")
    .argument('<recipe>', 'its name, or its folder')
    .option('--quick', 'only the basics, the healthy lab and the tests of the recipe')
    .addOption(repeated('--only <case>', 'a group or a case of --list'))
    .option('--list', 'print the cases, and run nothing')
    .option('--jobs <count>', 'labs at the same time (default: one for each core, at most 4)')
    .option('--keep', 'end at the first failure, and keep its lab as it is')
    .option('--on <engine>', 'where the labs run, as for deploy')
    .option('--vm', 'with --on incus:NAME: virtual machines instead of containers');
  approvalOptions(test)
    .addOption(json())
    .action((target: string, options: Options<RecipeTestOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.testRecipe(cli, target, options)),
    );
}
