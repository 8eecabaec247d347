import type { Command } from 'commander';
import { json, wantsJson, type Options, type Runner } from './verb-parts.ts';

/** Adds `quorate recipe` with its subcommands. */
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
    .command('remove')
    .description('remove an added recipe from the list; its labs keep working')
    .argument('<recipe>')
    .addOption(json())
    .action((name: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.removeRecipe(cli, name)),
    );
}
