import type { Command } from 'commander';
import { json, wantsJson, yes, type Options, type Runner } from './verb-parts.ts';

/** Declares `quorate data` and its subcommands, with their help texts. */
export function addDataVerbs(program: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  const data = program.command('data').description("load your own data into a lab, or save a lab's data");
  data
    .command('load')
    .description("replace the contents of the lab's database by those of a file")
    .argument('<lab>')
    .argument('<file...>', "dumps or backups in the product's own format, in this order; also folders and archives")
    .option('--add', 'load on top of the present data instead of replacing it')
    .option('--ignore-errors', 'load the rest even if errors in the files lose data')
    .addOption(yes())
    .addOption(json())
    .action((lab: string, files: string[], options: Options<{ yes?: true; add?: true; ignoreErrors?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.loadData(cli, lab, files, options)),
    );
  data
    .command('save')
    .description("write the contents of the lab's database to a file that the product's own tools read")
    .argument('<lab>')
    .argument('<file>', 'an existing file is replaced; asks first on a terminal')
    .addOption(yes())
    .addOption(json())
    .action((lab: string, file: string, options: Options<{ yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.saveData(cli, lab, file, options)),
    );
}
