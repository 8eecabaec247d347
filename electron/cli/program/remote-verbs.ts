import type { Command } from 'commander';
import { json, wantsJson, yes, type Options, type Runner } from './verb-parts.ts';

/**
 * Imports the remote commands on demand. They are not in `verbs.ts`, because they load TLS, which would slow down every
 * other command.
 */
const importRemoteCommands = () => import('../machine/remote.ts');

/** Declares `quorate remote` and its subcommands, with their help texts. */
export function addRemoteVerbs(program: Command, runner: Pick<Runner, 'withWorkbench'>): void {
  const remote = program.command('remote').description('run labs on the machines of an Incus cluster');
  remote
    .command('add')
    .description('get access to a cluster')
    .argument('<name>', 'a name for it: labs use it as `--on incus:NAME`')
    .argument('<token>', 'from `incus config trust add`')
    .option('--project <project>', 'the project, if the token is valid for several')
    .addOption(json())
    .action((name: string, token: string, options: Options<{ project?: string }>) =>
      runner.withWorkbench(wantsJson(options), async (cli) =>
        (await importRemoteCommands()).addRemoteVerb(cli, name, token, options),
      ),
    );
  remote
    .command('list')
    .description('list the clusters and their states')
    .addOption(json())
    .action((options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), async (cli) => (await importRemoteCommands()).listRemotes(cli)),
    );
  remote
    .command('remove')
    .description('remove access to a cluster; its labs are not changed')
    .argument('<name>')
    .addOption(yes())
    .addOption(json())
    .action((name: string, options: Options<{ yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), async (cli) =>
        (await importRemoteCommands()).removeRemoteVerb(cli, name, options),
      ),
    );
}
