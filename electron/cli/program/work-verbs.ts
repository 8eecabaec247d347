import { Option, type Command } from 'commander';
import { logLevels } from '../../../shared/model/logs.ts';
import type { DoOptions } from '../labs/do.ts';
import type { CopyOptions } from '../nodes/copy.ts';
import { runExecCommand } from '../nodes/exec.ts';
import type { LogsOptions } from '../nodes/logs.ts';
import { addDataVerbs } from './data-verbs.ts';
import {
  allowOption,
  jsonOption,
  keepOption,
  repeatableOption,
  wantsJson,
  yesOption,
  type WithJsonOption,
  type CommandRunner,
  nodeArgumentHelp,
} from './verb-parts.ts';

/**
 * Declares the commands for working in a running lab (`shell`, `exec`, `cp`, `forward`, `logs`, `events`, `do`,
 * `member` and `data`), with their help texts.
 */
export function addWorkVerbs(program: Command, runner: CommandRunner): void {
  program
    .command('shell')
    .description('open a shell on a node')
    .argument('<lab>')
    .argument('<node>', nodeArgumentHelp)
    .action((lab: string, node: string) =>
      runner.withWorkbench(/* json */ false, (cli, verbs) => verbs.runShellCommand(cli, lab, node)),
    );
  program
    .command('exec')
    .description('run a command on a node; returns its exit code')
    .argument('<lab>')
    .argument('<node>', nodeArgumentHelp)
    .argument('<command...>')
    .option('-n, --no-input', 'do not read standard input, e.g. in a loop of a script; must come before the lab')
    .passThroughOptions()
    .action((lab: string, node: string, command: string[], options: { input: boolean }) =>
      runner.withEngine((cli) => runExecCommand(cli, lab, node, command, options)),
    );
  program
    .command('cp')
    .description('copy a file or a folder into a node, or out of it')
    .argument('<lab>')
    .argument('<from>', 'a path on this computer, or NODE:PATH')
    .argument('<to>', 'NODE:PATH if the source is on this computer, otherwise a path on this computer')
    .option('--user <name>', 'the user who reads or writes in the node; default: root')
    .addOption(jsonOption())
    .action((lab: string, from: string, to: string, options: WithJsonOption<CopyOptions>) =>
      runner.withEngine(
        async (cli) => (await import('../nodes/copy.ts')).runCopyCommand(cli, lab, from, to, options),
        wantsJson(options),
      ),
    );
  program
    .command('forward')
    .description('make ports of nodes reachable on 127.0.0.1, until Ctrl-C')
    .argument('<lab>')
    .argument('<node>', 'a name or a role, or `all`; `leader` follows a failover')
    .argument('<port...>', 'PORT or PORT:LOCAL; a local port of 0 means any free port')
    .addOption(jsonOption())
    .action((lab: string, node: string, ports: string[], options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runForwardCommand(cli, lab, node, ports)),
    );
  program
    .command('logs')
    .description('print the logs of all nodes or of one, merged by time')
    .argument('<lab>')
    .argument('[node]', `${nodeArgumentHelp}; default: all nodes`)
    .option('-f, --follow', 'also print new lines, until Ctrl-C')
    .option('--since <when>', 'only lines newer than this age or time, e.g. 10m or 2026-01-31T14:05:00Z')
    .option('--file <name>', 'only this log, e.g. ovn-northd')
    .addOption(new Option('--level <level>', 'only this level and more severe ones').choices([...logLevels]))
    .addOption(jsonOption())
    .action((lab: string, node: string | undefined, options: WithJsonOption<LogsOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runLogsCommand(cli, lab, node, options)),
    );
  program
    .command('events')
    .description('print the events of a lab as they happen, until Ctrl-C')
    .argument('<lab>')
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<object>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runEventsCommand(cli, lab)),
    );
  program
    .command('do')
    .description('run an action of the recipe, e.g. promote, upgrade or recover a lost quorum')
    .argument('<lab>')
    .argument('[action]', 'the action; without it, lists all actions with their settings')
    .argument('[node]', 'a name or a role, for actions that need a node')
    .addOption(repeatableOption('--set <key=value>', 'a setting of the action'))
    .addOption(new Option('--keep', 'if the action fails, do not undo its steps'))
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((lab: string, action: string | undefined, node: string | undefined, options: WithJsonOption<DoOptions>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.doAction(cli, lab, action, node, options)),
    );
  const member = program.command('member').description('add, remove or replace nodes');
  member
    .command('add')
    .description("add a node with the product's own commands")
    .argument('<lab>')
    .option('--zone <zone>', 'put the node into this zone, which can be a new one')
    .addOption(stepByStepOption())
    .addOption(yesOption())
    .addOption(allowOption())
    .addOption(keepOption())
    .addOption(jsonOption())
    .action((lab: string, options: WithJsonOption<{ keep?: true; zone?: string; stepByStep?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.addMember(cli, lab, options)),
    );
  member
    .command('remove')
    .description('remove a node from the cluster and delete it')
    .argument('<lab>')
    .argument('<node>', nodeArgumentHelp)
    .option('--force', 'remove the node even if it runs but does not respond, or may hold the only copy of some data')
    .addOption(yesOption())
    .addOption(jsonOption())
    .action((lab: string, node: string, options: WithJsonOption<{ force?: true; yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.removeMember(cli, lab, node, options)),
    );
  member
    .command('replace')
    .description('replace a dead, wiped or foreign node with an empty one that has the same name and address')
    .argument('<lab>')
    .argument('<node>', nodeArgumentHelp)
    .option('--force', 'even if the node may hold the only copy of some data')
    .addOption(stepByStepOption())
    .addOption(yesOption())
    .addOption(allowOption())
    .addOption(jsonOption())
    .action((lab: string, node: string, options: WithJsonOption<{ force?: true; yes?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.replaceMember(cli, lab, node, options)),
    );
  addDataVerbs(program, runner);
}

const stepByStepOption = () =>
  new Option('--step-by-step', 'only start the node; `inspect` then shows the commands that join it');
