import { Command } from 'commander';
import { addFaultVerbs } from './fault-verbs.ts';
import { addFileVerbs } from './file-verbs.ts';
import { addLabVerbs } from './lab-verbs.ts';
import { addMachineVerbs } from './machine-verbs.ts';
import { addNetworkVerbs } from './network-verbs.ts';
import { explainMistakes } from './usage.ts';
import type { Runner } from './verb-parts.ts';
import { addWorkVerbs } from './work-verbs.ts';

const examples = `
Examples:
  quorate deploy ovn-raft --name demo     a cluster of three nodes
  quorate kill demo node-1                break it
  quorate inspect demo                    see who leads now
  quorate destroy demo                    remove it

\`quorate COMMAND --help\` describes a command.`;

/** Defines all commands of the command line, in the groups of its help. */
export function createProgram(runner: Runner, version: string): Command {
  const program = new Command('quorate')
    .description('A desktop lab for clusters: real multi-node clusters in local containers.')
    .version(version)
    .enablePositionalOptions()
    .exitOverride();
  addLabVerbs(program.commandsGroup('Labs:'), runner);
  addWorkVerbs(program.commandsGroup('Work in a lab:'), runner);
  addNetworkVerbs(program, runner);
  addFaultVerbs(program.commandsGroup('Break and repair:'), runner);
  addFileVerbs(program.commandsGroup('Files and walkthroughs:'), runner);
  addMachineVerbs(program.commandsGroup('This machine:'), runner);
  program.helpCommand('help [command]', 'describe a command').addHelpText('after', examples);
  explainMistakes(program);
  return program;
}
