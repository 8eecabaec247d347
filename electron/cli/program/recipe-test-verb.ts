import type { Command } from 'commander';
import type { RecipeTestOptions } from '../recipes/test.ts';
import { approvalOptions, json, repeated, wantsJson, type Options, type Runner } from './verb-parts.ts';

/** Adds `test` to the command `recipe`. */
export function addRecipeTestVerb(recipe: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  const test = recipe
    .command('test')
    .description("prove a recipe's verdict with real faults and writes, on labs of its own")
    .argument('<recipe>', 'its folder, or its name')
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
