import { Option, type Command } from 'commander';
import { levels } from '../../../shared/model/challenge.ts';
import type { ChallengeOptions } from '../challenges/start.ts';
import { allow, json, wantsJson, yes, type Options, type Runner } from './verb-parts.ts';

/** Declares `quorate challenge` and its subcommands, with their help texts. */
export function addChallengeVerbs(program: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  const challenge = program
    .command('challenge')
    .description('deploy a lab in which something is wrong, and find it; without a recipe, list the challenges')
    .argument('[recipe]', 'its name, or the path of its folder')
    .option('--name <name>', 'name of the lab')
    .addOption(new Option('--level <level>', 'how hard it is; default: the lowest').choices(levels))
    .option('--seed <number>', 'gives everybody the same challenge')
    .option('--on <place>', 'where the lab runs')
    .addOption(
      new Option('--again <lab>', 'destroy this lab, and start its challenge again').conflicts([
        'name',
        'level',
        'seed',
        'on',
      ]),
    )
    .addOption(yes())
    .addOption(allow())
    .addOption(json())
    .enablePositionalOptions()
    .action((recipe: string | undefined, options: Options<ChallengeOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.challenge(cli, recipe, options)),
    );
  const addLabSubcommand = (
    name: string,
    description: string,
    verb: 'checkChallenge' | 'hintAtChallenge' | 'giveUpChallenge',
  ) =>
    challenge
      .command(name)
      .description(description)
      .argument('<lab>')
      .addOption(json())
      .action((lab: string, options: Options<object>) =>
        runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs[verb](cli, lab)),
      );
  addLabSubcommand('check', 'try with a real client whether the challenge is solved', 'checkChallenge');
  addLabSubcommand('hint', 'print the next of three hints', 'hintAtChallenge');
  addLabSubcommand('give-up', 'print all hints and the cause, and show the status of the lab again', 'giveUpChallenge');
}
