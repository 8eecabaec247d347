import type { Command } from 'commander';
import { jsonOption, wantsJson, yesOption, type WithJsonOption, type CommandRunner } from './verb-parts.ts';

/**
 * Imports the remote commands on demand. They are not in `verbs.ts`, because they load TLS, which would slow down every
 * other command.
 */
const importRemoteCommands = () => import('../machine/remote.ts');

/** Declares `quorate remote` and its subcommands, with their help texts. */
export function addRemoteVerbs(program: Command, runner: Pick<CommandRunner, 'withWorkbench'>): void {
  const remote = program.command('remote').description('run labs on the machines of an Incus cluster');
  remote
    .command('add')
    .description('register an Incus cluster, using a trust token')
    .argument('<name>', 'a name for it: labs use it as `--on incus:NAME`')
    .argument('<token>', 'from `incus config trust add`')
    .option('--project <project>', 'the project, if the token is valid for several')
    .addOption(jsonOption())
    .action((name: string, token: string, options: WithJsonOption<{ project?: string }>) =>
      runner.withWorkbench(wantsJson(options), async (cli) =>
        (await importRemoteCommands()).runRemoteAddCommand(cli, name, token, options),
      ),
    );
  remote
    .command('list')
    .description('list the clusters and their states')
    .addOption(jsonOption())
    .action((options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), async (cli) => (await importRemoteCommands()).listRemotes(cli)),
    );
  remote
    .command('remove')
    .description('remove access to a cluster; its labs are not changed')
    .argument('<name>')
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((name: string, options: WithJsonOption<{ yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), async (cli) =>
        (await importRemoteCommands()).runRemoteRemoveCommand(cli, name, options),
      ),
    );
}
