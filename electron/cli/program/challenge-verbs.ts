import { Option, type Command } from 'commander';
import { challengeLevels } from '../../../shared/model/challenge.ts';
import type { ChallengeOptions } from '../challenges/start.ts';
import {
  allowOption,
  jsonOption,
  wantsJson,
  yesOption,
  type WithJsonOption,
  type CommandRunner,
} from './verb-parts.ts';

/** Declares `quorate challenge` and its subcommands, with their help texts. */
export function addChallengeVerbs(program: Command, runner: Pick<CommandRunner, 'withWorkbench'>): void {
  const challenge = program
    .command('challenge')
    .description('deploy a lab with a hidden fault for you to find and repair; without a recipe, list the challenges')
    .argument('[recipe]', 'its name, or the path of its folder')
    .option('--name <name>', 'name of the lab')
    .addOption(new Option('--level <level>', 'the difficulty; default: the easiest').choices(challengeLevels))
    .option('--seed <number>', 'the same seed gives everybody the same challenge')
    .option('--on <place>', 'where the lab runs')
    .addOption(
      new Option('--again <lab>', 'destroy this lab, and start its challenge again').conflicts([
        'name',
        'level',
        'seed',
        'on',
      ]),
    )
    .addOption(yesOption())
    .addOption(allowOption())
    .addOption(jsonOption())
    .enablePositionalOptions()
    .action((recipe: string | undefined, options: WithJsonOption<ChallengeOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runChallengeCommand(cli, recipe, options)),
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
      .addOption(jsonOption())
      .action((lab: string, options: WithJsonOption<object>) =>
        runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs[verb](cli, lab)),
      );
  addLabSubcommand(
    'check',
    'check with real clients and real node losses whether the challenge is solved',
    'checkChallenge',
  );
  addLabSubcommand('hint', 'print the next of three hints', 'hintAtChallenge');
  addLabSubcommand('give-up', 'print all hints and the cause, and show the status of the lab again', 'giveUpChallenge');
}
