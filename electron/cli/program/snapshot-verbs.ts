import type { Command } from 'commander';
import {
  allowOption,
  jsonOption,
  wantsJson,
  yesOption,
  type WithJsonOption,
  type CommandRunner,
} from './verb-parts.ts';

/** Declares `quorate snapshot` and its subcommands, with their help texts. */
export function addSnapshotVerbs(program: Command, runner: Pick<CommandRunner, 'withWorkbench'>): void {
  const snapshot = program.command('snapshot').description('save a whole lab, and restore it');
  snapshot
    .command('take')
    .description('save all nodes at the same moment')
    .argument('<lab>')
    .argument('[name]', 'lower-case letters, digits and hyphens; default: snapshot-1, snapshot-2 …')
    .option('--force', 'even if a database holds its writes only in memory, which is not saved')
    .addOption(jsonOption())
    .action((lab: string, name: string | undefined, options: WithJsonOption<{ force: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.takeSnapshot(cli, lab, name, options)),
    );
  snapshot
    .command('list')
    .description('list the snapshots, including those of destroyed labs')
    .argument('[lab]')
    .addOption(jsonOption())
    .action((lab: string | undefined, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.listSnapshots(cli, lab)),
    );
  const addSnapshotSubcommand = (verb: string, description: string) =>
    snapshot
      .command(verb)
      .description(description)
      .argument('<lab>')
      .argument('<snapshot>')
      .addOption(yesOption())
      .addOption(jsonOption());
  type ConfirmOptions = WithJsonOption<{ yes?: true }>;
  addSnapshotSubcommand('restore', 'restore a lab to a snapshot; also works for destroyed labs')
    .addOption(allowOption())
    .action((lab: string, name: string, options: ConfirmOptions) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.restoreSnapshot(cli, lab, name, options)),
    );
  addSnapshotSubcommand('remove', 'remove a snapshot; the lab does not change').action(
    (lab: string, name: string, options: ConfirmOptions) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.removeSnapshot(cli, lab, name, options)),
  );
}
