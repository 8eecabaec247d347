import type { Command } from 'commander';
import { didYouMean } from '../requests/did-you-mean.ts';

const groups: Readonly<Record<string, string>> = {
  'Labs:': 'recipes deploy list inspect destroy finish snapshot',
  'Work in a lab:': 'shell exec logs events do member',
  'Break and repair:': 'kill stop start restart pause resume cut reconnect link drill',
  'Files and walkthroughs:': 'walkthrough validate script files',
  'This machine:': 'doctor remote serve completion',
};

const examples = `
Examples:
  quorate deploy ovn-raft --name demo     a cluster of three nodes
  quorate kill demo node-1                break it
  quorate inspect demo                    see who leads now
  quorate destroy demo                    remove it

\`quorate COMMAND --help\` describes a command.`;

/** What other programs call a command. Those that exist at that level are suggested. */
const synonyms: readonly (readonly [words: string, meant: string])[] = [
  ['status ps ls labs', 'list inspect'],
  ['show describe info get', 'inspect list'],
  ['rm remove delete del down', 'destroy remove delete rm'],
  ['ssh console attach bash sh', 'shell'],
  ['create new up launch save make', 'deploy take add'],
  ['log tail', 'logs'],
  ['check lint', 'validate'],
  ['disconnect partition isolate', 'cut'],
  ['connect heal', 'reconnect'],
  ['unpause', 'resume'],
  ['promote failover action', 'do'],
];

/** Groups the commands in the help, adds examples, and gives mistakes in a command line the form of all other errors. */
export function addUsage(program: Command): void {
  const order = Object.values(groups).join(' ').split(' ');
  for (const command of program.commands) {
    const group = Object.keys(groups).find((title) => groups[title]?.split(' ').includes(command.name()));
    if (group !== undefined) command.helpGroup(group);
  }
  (program.commands as Command[]).sort((a, b) => order.indexOf(a.name()) - order.indexOf(b.name()));
  program.commandsGroup('This machine:').helpCommand('help [command]', 'describe a command');
  program.addHelpText('after', examples);
  restyle(program, 'quorate');
}

function restyle(command: Command, path: string): void {
  command.configureOutput({ outputError: (text, write) => write(errorText(text, command, path)) });
  for (const one of command.commands) restyle(one, `${path} ${one.name()}`);
}

function errorText(text: string, command: Command, path: string): string {
  const [first = '', hint] = text
    .replace(/^error: /, '')
    .trim()
    .split('\n');
  const word = /^unknown command '(.*)'$/.exec(first)?.[1];
  const message = word === undefined ? first.charAt(0).toUpperCase() + first.slice(1) : `There is no command "${word}"`;
  const meant = word === undefined ? [] : meantBy(word, command);
  const near = meant.length > 0 ? `Did you mean ${meant.map((one) => `\`${path} ${one}\``).join(' or ')}? ` : '';
  const option = word === undefined && hint !== undefined ? `${hint.replaceAll(/[()]/g, '')} ` : '';
  return `quorate: ${message.replace(/\.$/, '')}.\n  fix: ${near}${option}See \`${path} --help\`.\n`;
}

function meantBy(word: string, command: Command): readonly string[] {
  if (word === 'version' && command.parent === null) return ['--version'];
  const known = command.commands.map((one) => one.name()).filter((name) => !name.startsWith('__'));
  const same = synonyms.find(([words]) => words.split(' ').includes(word))?.[1].split(' ') ?? [];
  const found = same.filter((name) => known.includes(name));
  return found.length > 0 ? found : [didYouMean(word, known) ?? []].flat();
}
