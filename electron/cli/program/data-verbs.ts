import type { Command } from 'commander';
import { jsonOption, wantsJson, yesOption, type WithJsonOption, type CommandRunner } from './verb-parts.ts';

/** Declares `quorate data` and its subcommands, with their help texts. */
export function addDataVerbs(program: Command, runner: Pick<CommandRunner, 'withWorkbench'>): void {
  const data = program.command('data').description("load your own data into a lab, or save a lab's data");
  data
    .command('load')
    .description("replace the contents of the lab's database with those of a file")
    .argument('<lab>')
    .argument(
      '<file...>',
      "dumps or backups in the product's own format, loaded in the order given, but migrations in their tool's order; folders and archives work too",
    )
    .option('--add', 'load on top of the existing data instead of replacing it')
    .option('--ignore-errors', 'load the rest even if errors in the files cause data to be lost')
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((lab: string, files: string[], options: WithJsonOption<{ yes?: true; add?: true; ignoreErrors?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.loadData(cli, lab, files, options)),
    );
  data
    .command('save')
    .description("write the contents of the lab's database to a file that the product's own tools read")
    .argument('<lab>')
    .argument('<file>', 'the file to write; on a terminal, asks before replacing an existing one')
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((lab: string, file: string, options: WithJsonOption<{ yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.saveData(cli, lab, file, options)),
    );
}
