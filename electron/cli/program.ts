import { Command, Option } from 'commander';
import { drillLimit, faults } from '../../shared/drill.ts';
import { nodeActions, type NodeAction } from '../../shared/rpc.ts';
import type { DeployOptions } from './deploy.ts';
import type { DestroyOptions } from './destroy.ts';
import type { DoOptions } from './do.ts';
import type { DrillOptions } from './drill.ts';
import { exec } from './exec.ts';
import type { FilesOptions } from './files.ts';
import type { LinkOptions } from './link.ts';
import { addRemoteVerbs } from './remote-verbs.ts';
import { addSnapshotVerbs } from './snapshot-verbs.ts';
import { addUsage } from './usage.ts';
import { json, wantsJson, yes, type Options, type Runner } from './verb-parts.ts';
import { addWalkthroughVerbs } from './walkthrough-verbs.ts';

const actionHelp: Readonly<Record<NodeAction, string>> = {
  stop: 'shut down nodes (SIGTERM)',
  start: 'start stopped nodes',
  restart: 'restart nodes',
  kill: 'kill nodes (SIGKILL), like a power failure',
  pause: 'freeze nodes: they keep running but do not respond',
  resume: 'resume paused nodes',
  cut: 'disconnect nodes from their networks',
  restore: 'reconnect nodes to their networks, with the same addresses',
};

const keep = () => new Option('--keep', 'if the command fails, keep what was created');

const doHelp = `
The output of the commands goes to stdout, progress to stderr. With --json, stdout is one JSON document with all steps. Actions that
lose data ask first, unless you pass --yes. Lab files can run the same actions after a deploy:
\`then: [{ do: ACTION, on: NODE, with: { key: value } }]\`. They also accept \`add-member\` and \`remove-member\`, which are
\`quorate member add\` and \`quorate member remove\` on the command line.

Examples:
  quorate do lxd-1                                list the actions for this lab
  quorate do lxd-1 max-voters --set value=5       change a setting
  quorate do lxd-1 evacuate node-2                run an action on a node`;

const drillHelp = `
A test client, the canary, writes to the database every 200 ms. Once its writes succeed, the node is broken. The result has the last good write
before the fault and the first one after it, the leader at each moment, and every acknowledged write that was lost. Times are seconds after the fault.
The drill ends when writes work again and the roles are stable, or at the limit. Then it removes the canary's rows.

Faults: kill, pause, cut (disconnect from the networks), process (kill only the database server).

Examples:
  quorate drill ovn-raft-1 --fault kill --target leader --restore
  quorate drill microovn-1 --fault pause --target node-2 --json`;

const validateHelp = `
Creates nothing and needs no container engine. Exit codes: 0 no mistakes, 2 the file has some.`;

const filesHelp = `
A single file, or the file of one node, is printed unchanged. Several files are printed as one YAML stream. Secrets are not stored, so the files
contain $TOKEN, $PASSWORD or $CERTIFICATE instead.

Examples:
  quorate preseed lxd-1                                all preseeds of an LXD lab
  quorate preseed lxd-1 --node node-2                  the preseed of node-2
  quorate preseed lxd-1 bootstrap.yaml > boot.yaml     save both preseeds, and deploy the same lab again:
  quorate preseed lxd-1 join.yaml > join.yaml
  quorate deploy lxd --set-file bootstrapPreseed=boot.yaml --set-file joinPreseed=join.yaml`;

const collect = (text: string, all: readonly string[]) => [...all, text];

/** Defines all commands of the command line. */
export function createProgram(runner: Runner, version: string): Command {
  const program = new Command('quorate')
    .description('A desktop lab for clusters: real multi-node clusters in local containers.')
    .version(version)
    .enablePositionalOptions()
    .exitOverride();

  program
    .command('deploy')
    .description('deploy a lab, wait until it is healthy, and print its name')
    .argument('<recipe>', 'a recipe, or a lab file (*.quorate.yaml)')
    .option('--name <name>', 'name of the lab')
    .option('--nodes <count>', 'number of nodes: up to 9, with ovn-raft up to 50')
    .option('--memory <MiB>', 'memory limit of each node')
    .option('--on <engine>', 'where the lab runs: docker, podman, a Docker context, vm, or incus:NAME')
    .option('--vm', 'with --on incus:NAME: virtual machines instead of containers')
    .option('--set <key=value>', 'a setting of the recipe; can be repeated', collect, [])
    .option('--set-file <key=path>', 'a setting whose value is in a file, e.g. a preseed; can be repeated', collect, [])
    .option('--replace', 'replace an existing lab with this name; asks first')
    .addOption(yes())
    .addOption(keep())
    .addOption(json())
    .action((target: string, options: Options<DeployOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.deploy(cli, target, options)),
    );
  program
    .command('validate')
    .description('check a lab file, a preseed or a walkthrough, and print every mistake with its line')
    .argument('<file>')
    .addOption(json())
    .addHelpText('after', validateHelp)
    .action((file: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.validate(cli, file)),
    );
  program
    .command('list')
    .description('list the labs')
    .addOption(json())
    .action((options: Options<object>) => runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.list(cli)));
  program
    .command('inspect')
    .description('show the current state of a lab: nodes, databases, members, warnings')
    .argument('<lab>')
    .addOption(json())
    .action((lab: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.inspect(cli, lab)),
    );
  program
    .command('exec')
    .description('run a command on a node; returns its exit code')
    .argument('<lab>')
    .argument('<node>')
    .argument('<command...>')
    .passThroughOptions()
    .action((lab: string, node: string, command: string[]) =>
      runner.withEngine((cli) => exec(cli, lab, node, command)),
    );
  program
    .command('shell')
    .description('open a shell on a node')
    .argument('<lab>')
    .argument('<node>')
    .action((lab: string, node: string) => runner.withWorkbench(false, (cli, verbs) => verbs.shell(cli, lab, node)));

  const member = program.command('member').description('add or remove nodes');
  member
    .command('add')
    .description("add a node with the product's own commands")
    .argument('<lab>')
    .addOption(keep())
    .addOption(json())
    .action((lab: string, options: Options<{ keep?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.addMember(cli, lab, options)),
    );
  member
    .command('remove')
    .description('remove a node from the cluster and delete it')
    .argument('<lab>')
    .argument('<node>')
    .option('--force', 'remove the node even if it does not respond, or has the only copy of something')
    .addOption(yes())
    .addOption(json())
    .action((lab: string, node: string, options: Options<{ force?: true; yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.removeMember(cli, lab, node, options)),
    );
  for (const action of nodeActions)
    program
      .command(action === 'restore' ? 'reconnect' : action)
      .aliases(action === 'restore' ? [action] : [])
      .description(actionHelp[action])
      .argument('<lab>')
      .argument('[node]', 'the node; default: all nodes of the lab')
      .addOption(json())
      .action((lab: string, node: string | undefined, options: Options<object>) =>
        runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.change(cli, action, lab, node)),
      );
  program
    .command('link')
    .description(
      'add delay or packet loss to the link between two virtual machines, or cut it; without options, repair it',
    )
    .argument('<lab>')
    .argument('<from>', 'a node')
    .argument('<to>', 'another node')
    .option('--delay <ms>', 'milliseconds, up to 60000')
    .option('--loss <percent>', 'percentage of packets to drop')
    .option('--cut', 'drop all packets')
    .option('--one-way', 'only from the first node to the second')
    .option('--network <role>', 'only in this network, e.g. mgmt')
    .addOption(json())
    .action((lab: string, from: string, to: string, options: Options<LinkOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.link(cli, { lab, from, to }, options)),
    );
  addSnapshotVerbs(program, runner);
  addWalkthroughVerbs(program, runner);
  addRemoteVerbs(program, runner);
  program
    .command('do')
    .description('run an action of the recipe, e.g. promote a server or recover a lost quorum')
    .argument('<lab>')
    .argument('[action]', 'the action; without it, lists all actions with their settings')
    .argument('[node]', 'the node, for actions that need one')
    .option('--set <key=value>', 'a setting of the action; can be repeated', collect, [])
    .addOption(new Option('--keep', 'if the action fails, do not undo its steps'))
    .addOption(yes())
    .addOption(json())
    .addHelpText('after', doHelp)
    .action((lab: string, flow: string | undefined, node: string | undefined, options: Options<DoOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.doFlow(cli, lab, flow, node, options)),
    );
  program
    .command('drill')
    .description('break a node while a client writes, and measure the failover')
    .argument('<lab>')
    .addOption(new Option('--fault <fault>', 'how to break the node').choices([...faults]).default('kill'))
    .option(
      '--target <target>',
      'leader (or active, promoted, primary), follower (or backup, unpromoted, standby), or the name of a node',
      'leader',
    )
    .option('--restore', 'bring the node back at the end, and check the writes again')
    .option('--limit <seconds>', 'end the drill after this time, even if writes still fail', String(drillLimit.usual))
    .addOption(json())
    .addHelpText('after', drillHelp)
    .action((lab: string, options: Options<DrillOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.drill(cli, lab, options)),
    );
  program
    .command('finish')
    .description('complete a deploy or restore that was interrupted, including the actions in `then:` of its lab file')
    .argument('<lab>')
    .option('--from <number>', 'continue with this action of `then:` (1 is the first), and skip the ones before it')
    .addOption(json())
    .action((lab: string, options: Options<{ from?: string }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.finish(cli, lab, options)),
    );
  program
    .command('events')
    .description('print the events of a lab as they happen, until Ctrl-C')
    .argument('<lab>')
    .addOption(json())
    .action((lab: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.events(cli, lab)),
    );
  program
    .command('script')
    .description('print the commands that deploy a lab, as a shell script')
    .argument('<lab>', 'a lab or a recipe')
    .addOption(json())
    .action((target: string, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.script(cli, target)),
    );
  program
    .command('files')
    .alias('preseed')
    .description('print the files that a lab was deployed with, e.g. the preseeds of LXD')
    .argument('<lab>')
    .argument('[file]', 'the name of one file')
    .option('--node <node>', 'only the files of this node')
    .addOption(json())
    .addHelpText('after', filesHelp)
    .action((lab: string, file: string | undefined, options: Options<FilesOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.files(cli, lab, file, options)),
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
    .command('recipes')
    .description('list the recipes, or explain the settings and actions of one')
    .argument('[recipe]')
    .addOption(json())
    .action((name: string | undefined, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.recipes(cli, name)),
    );
  program
    .command('logs')
    .description('list the log files of a node, or print the end of one')
    .argument('<lab>')
    .argument('<node>')
    .argument('[file]', 'its path or name, e.g. ovn-northd')
    .addOption(json())
    .action((lab: string, node: string, file: string | undefined, options: Options<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.logs(cli, lab, node, file)),
    );
  program
    .command('doctor')
    .description('check whether labs can run on this machine, and how to fix it')
    .option('--clean', 'remove old node images that no container uses, and forget labs whose engine was removed')
    .addOption(json())
    .action((options: Options<{ clean?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.doctor(cli, options)),
    );
  program
    .command('serve')
    .description('serve the app for a browser on 127.0.0.1, and print the URL')
    .option('--port <port>', 'the port; 0 means any free port', '0')
    .action((options: { port: string }) => runner.serve(options.port));
  program
    .command('completion')
    .description('print a completion script for bash, zsh or fish')
    .argument('<shell>')
    .action(async (name: string) => runner.print((await import('./complete.ts')).completionScript(name)));
  program
    .command('__complete', { hidden: true })
    .argument('[words...]')
    .action((words: string[]) =>
      runner.withWorkbench(false, async (cli, verbs) => {
        const found = await verbs.candidates(cli, verbs.verbsOf(program), words);
        cli.write(found.map((word) => `${word}\n`).join(''));
      }),
    );
  addUsage(program);
  return program;
}
