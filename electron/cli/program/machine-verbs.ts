import type { Command } from 'commander';
import { addRemoteVerbs } from './remote-verbs.ts';
import { jsonOption, wantsJson, type WithJsonOption, type CommandRunner } from './verb-parts.ts';

/** Declares the commands that set up this machine and its shell, with their help texts. */
export function addMachineVerbs(program: Command, runner: CommandRunner): void {
  program
    .command('doctor')
    .description('test whether labs can run on this machine, and say how to fix problems')
    .option('--clean', 'remove old node images that no container uses, and forget labs whose engine was removed')
    .option('--links', 'test link faults and packet capture, even if their image has to be built first')
    .addOption(jsonOption())
    .action((options: WithJsonOption<{ clean?: true; links?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.runDoctorCommand(cli, options)),
    );
  addRemoteVerbs(program, runner);
  program
    .command('serve')
    .description('serve the app for a browser on 127.0.0.1, and print the URL')
    .option('--port <port>', 'the port; 0 means any free port', '0')
    .action((options: { port: string }) => runner.serve(options.port));
  program
    .command('completion')
    .description('print a completion script for bash, zsh or fish')
    .argument('<shell>')
    .action(async (name: string) => runner.print((await import('../machine/complete.ts')).getCompletionScript(name)));
  // The completion scripts call this hidden command.
  program
    .command('__complete', { hidden: true })
    .argument('[words...]')
    .action((argv: string[]) =>
      runner.withWorkbench(/* json */ false, async (cli, verbs) => {
        const completions = await verbs.listCompletions(cli, verbs.listCompletableCommands(program), argv);
        cli.write(completions.map((word) => `${word}\n`).join(''));
      }),
    );
}
