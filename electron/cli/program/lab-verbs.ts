import type { Command } from 'commander';
import type { DeployOptions } from '../labs/deploy.ts';
import type { DestroyOptions } from '../labs/destroy.ts';
import type { WaitOptions } from '../labs/wait.ts';
import { addSnapshotVerbs } from './snapshot-verbs.ts';
import {
  allow,
  approvalOptions,
  json,
  keep,
  repeated,
  wantsJson,
  yes,
  type Options,
  type Runner,
} from './verb-parts.ts';

/** Declares the commands that create, show and remove labs, with their help texts. */
export function addLabVerbs(program: Command, runner: Runner): void {
  program
    .command('recipes')
    .description('list the recipes, or explain the settings and actions of one')
    .argument('[recipe]')
    .addOption(json())
    .action((name: string | undefined, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.recipes(cli, name)),
    );
  const deploy = program
    .command('deploy')
    .description('deploy a lab, wait until it is healthy, and print its name')
    .argument('<recipe>', 'a recipe, its folder (./NAME), or a lab file (*.quorate.yaml)')
    .option('--name <name>', 'name of the lab')
    .option('--nodes <count>', 'number of nodes: up to 9, with ovn-raft up to 50')
    .option('--memory <size>', 'memory limit of each node, e.g. 1G; a number alone is in MiB')
    .option('--on <engine>', 'where the lab runs: docker, podman, a Docker context, vm, or incus:NAME')
    .option('--vm', 'with --on incus:NAME: virtual machines instead of containers')
    .addOption(repeated('--set <key=value>', 'a setting of the recipe'))
    .addOption(repeated('--set-file <key=path>', 'a setting whose value is in a file, e.g. a preseed'))
    .option('--replace', 'replace an existing lab with this name; asks first');
  approvalOptions(deploy)
    .addOption(keep())
    .addOption(json())
    .action((target: string, options: Options<DeployOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.deploy(cli, target, options)),
    );
  program
    .command('list')
    .description('list the labs, with the headline of each')
    .addOption(json())
    .action((options: Options<object>) =>
      runner.withWorkbench(
        wantsJson(options),
        (cli, verbs) => verbs.list(cli),
        async (cli) => {
          if (!wantsJson(options)) await (await import('../labs/lab-names.ts')).draftNames(cli);
        },
      ),
    );
  program
    .command('inspect')
    .description('show the state of a lab: what it can lose, repairs, nodes, databases, warnings')
    .argument('<lab>')
    .addOption(json())
    .action((lab: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.inspect(cli, lab)),
    );
  program
    .command('wait')
    .description('wait until a lab is healthy, or fulfils a condition')
    .argument('<lab>')
    .option(
      '--for <condition>',
      '`healthy` (the default), or a condition as in walkthroughs',
      (text, earlier: readonly string[] = []) => [...earlier, text],
    )
    .option('--timeout <duration>', 'e.g. 90s or 5m; 0 looks once', '2m')
    .addOption(json())
    .action((lab: string, options: Options<WaitOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.wait(cli, lab, options)),
    );
  program
    .command('destroy')
    .description('remove labs with all their data, and print a receipt')
    .argument('[lab...]')
    .option('--mine', 'all labs that you have deployed')
    .option('--all', 'all labs')
    .option('--keep-snapshots', 'keep the snapshots, so that the labs can be restored')
    .addOption(yes())
    .addOption(json())
    .action((labs: string[], options: Options<DestroyOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.destroy(cli, labs, options)),
    );
  program
    .command('finish')
    .description(
      'complete an interrupted deploy or restore, with the actions in `then:` of its lab file, or put a lab back after an interrupted trial',
    )
    .argument('<lab>')
    .option('--from <number>', 'continue with this action of `then:` (1 is the first), and skip the ones before it')
    .addOption(yes())
    .addOption(allow())
    .addOption(json())
    .action((lab: string, options: Options<{ from?: string }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.finish(cli, lab, options)),
    );
  addSnapshotVerbs(program, runner);
}
