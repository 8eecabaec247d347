import type { Command } from 'commander';
import { addRemoteVerbs } from './remote-verbs.ts';
import { json, wantsJson, type Options, type Runner } from './verb-parts.ts';

/** Declares the commands that set up this machine and its shell, with their help texts. */
export function addMachineVerbs(program: Command, runner: Runner): void {
  program
    .command('doctor')
    .description('check whether labs can run on this machine, and how to fix it')
    .option('--clean', 'remove old node images that no container uses, and forget labs whose engine was removed')
    .option('--links', 'try faults of links and captures, also if their image has to be built for it')
    .addOption(json())
    .action((options: Options<{ clean?: true; links?: true }>) =>
      runner.withWorkbench(wantsJson(options), (cli, verbs) => verbs.doctor(cli, options)),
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
    .action(async (name: string) => runner.print((await import('../machine/complete.ts')).completionScript(name)));
  program
    .command('__complete', { hidden: true })
    .argument('[words...]')
    .action((argv: string[]) =>
      runner.withWorkbench(false, async (cli, verbs) => {
        const completions = await verbs.candidates(cli, verbs.verbsOf(program), argv);
        cli.write(completions.map((word) => `${word}\n`).join(''));
      }),
    );
}
