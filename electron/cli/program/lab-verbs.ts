import type { Command } from 'commander';
import type { DeployOptions } from '../labs/deploy.ts';
import type { DestroyOptions } from '../labs/destroy.ts';
import type { WaitOptions } from '../labs/wait.ts';
import { addSnapshotVerbs } from './snapshot-verbs.ts';
import {
  allowOption,
  addApprovalOptions,
  addCustomisationOptions,
  addSecretOptions,
  jsonOption,
  keepOption,
  repeatableOption,
  wantsJson,
  yesOption,
  type WithJsonOption,
  type CommandRunner,
} from './verb-parts.ts';
import type { SecretOptions } from '../labs/secret-options.ts';

/** Declares the verbs that create, show and remove labs, with their help texts. */
export function addLabVerbs(program: Command, runner: CommandRunner): void {
  program
    .command('recipes')
    .description('list the recipes, or explain the settings and actions of one')
    .argument('[recipe]')
    .addOption(jsonOption())
    .action((name: string | undefined, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runRecipesCommand(cli, name)),
    );
  const deploy = program
    .command('deploy')
    .description('deploy a lab, wait until it is healthy, and print its name')
    .argument('<recipe>', 'a recipe, its folder (./NAME), or a lab file (*.quorate.yaml)')
    .option('--name <name>', 'name of the lab')
    .option('--nodes <count>', 'number of nodes: up to 7 or 9, depending on the recipe, and with ovn-raft up to 50')
    .option('--zones <zones>', 'put the nodes into zones, e.g. east=2,west=1; implies --nodes')
    .option('--memory <size>', 'memory limit of each node, e.g. 1G; a number alone is in MiB')
    .option('--on <engine>', 'where the lab runs: docker, podman, a Docker context, vm, or incus:NAME')
    .option('--vm', 'with --on incus:NAME: virtual machines instead of containers')
    .addOption(repeatableOption('--set <key=value>', 'a setting of the recipe'))
    .addOption(repeatableOption('--set-file <key=path>', 'a setting whose value is in a file, e.g. a preseed'))
    .option('--replace', 'replace the lab with this name, and its snapshots, once the new one works; asks first');
  addApprovalOptions(addCustomisationOptions(deploy))
    .addOption(keepOption())
    .addOption(jsonOption())
    .action((target: string, options: WithJsonOption<DeployOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runDeployCommand(cli, target, options)),
    );
  program
    .command('list')
    .description('list the labs, with the headline of each')
    .addOption(jsonOption())
    .action((options: WithJsonOption<object>) =>
      runner.withWorkbench(
        wantsJson(options),
        (cli, verbs) => verbs.runListCommand(cli),
        // This callback runs while the backend is still loading, so that the labs' names appear at once.
        async (cli) => {
          if (!wantsJson(options)) await (await import('../labs/lab-names.ts')).showLabNamesDraft(cli);
        },
      ),
    );
  program
    .command('inspect')
    .description('show the state of a lab: how many nodes it can lose, repairs, nodes, databases, warnings')
    .argument('<lab>')
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runInspectCommand(cli, lab)),
    );
  program
    .command('wait')
    .description('wait until a lab is healthy, or fulfils a condition')
    .argument('<lab>')
    .option(
      '--for <condition>',
      '`healthy` (the default), or a condition in the syntax of walkthroughs',
      (condition, earlierConditions: readonly string[] = []) => [...earlierConditions, condition],
    )
    .option('--timeout <duration>', 'e.g. 90s or 5m; with 0, check once and do not wait', '2m')
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<WaitOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runWaitCommand(cli, lab, options)),
    );
  program
    .command('destroy')
    .description('remove labs with all their data, and list what was removed')
    .argument('[lab...]')
    .option('--mine', 'all labs that you have deployed')
    .option('--all', 'all labs')
    .option('--keep-snapshots', 'keep the snapshots, so that the labs can be restored')
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((labs: string[], options: WithJsonOption<DestroyOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runDestroyCommand(cli, labs, options)),
    );
  addSecretOptions(program.command('finish'), 'a secret of the lab that none of its nodes has any more')
    .description(
      'complete an interrupted deploy, replacement or restore, with its `data` and `then:`, or end the faults of an interrupted trial',
    )
    .argument('<lab>')
    .option('--form', 'run the remaining steps of a cluster that you form by hand')
    .option('--from <number>', 'continue with this action of `then:` (1 is the first), and skip the ones before it')
    .addOption(yesOption())
    .addOption(allowOption())
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<SecretOptions & { from?: string; form?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runFinishCommand(cli, lab, options)),
    );
  addSnapshotVerbs(program, runner);
}
