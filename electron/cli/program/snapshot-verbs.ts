import type { Command } from 'commander';
import { allow, json, wantsJson, yes, type Options, type Runner } from './verb-parts.ts';

/** Declares `quorate snapshot` and its subcommands, with their help texts. */
export function addSnapshotVerbs(program: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  const snapshot = program.command('snapshot').description('save a whole lab, and restore it');
  snapshot
    .command('take')
    .description('save all nodes at the same moment')
    .argument('<lab>')
    .argument('[name]', 'lower-case letters, digits and hyphens; default: snapshot-1, snapshot-2 …')
    .option('--force', 'also if a database has its writes only in memory, which is not saved')
    .addOption(json())
    .action((lab: string, name: string | undefined, options: Options<{ force: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.takeSnapshot(cli, lab, name, options)),
    );
  snapshot
    .command('list')
    .description('list the snapshots, including those of destroyed labs')
    .argument('[lab]')
    .addOption(json())
    .action((lab: string | undefined, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.listSnapshots(cli, lab)),
    );
  const addSnapshotSubcommand = (verb: string, description: string) =>
    snapshot
      .command(verb)
      .description(description)
      .argument('<lab>')
      .argument('<snapshot>')
      .addOption(yes())
      .addOption(json());
  type ConfirmOptions = Options<{ yes?: true }>;
  addSnapshotSubcommand('restore', 'restore a lab to a snapshot; also works for destroyed labs')
    .addOption(allow())
    .action((lab: string, name: string, options: ConfirmOptions) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.restoreSnapshot(cli, lab, name, options)),
    );
  addSnapshotSubcommand('remove', 'remove a snapshot; the lab does not change').action(
    (lab: string, name: string, options: ConfirmOptions) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.removeSnapshot(cli, lab, name, options)),
  );
}
