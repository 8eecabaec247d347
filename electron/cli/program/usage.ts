import type { Command } from 'commander';
import { didYouMean } from '../../lib/did-you-mean.ts';

/** What other programs call a command. Those that exist at that level are suggested. */
const synonyms: readonly (readonly [words: string, meant: string])[] = [
  ['status ps ls labs', 'list inspect'],
  ['show describe info get', 'inspect list'],
  ['rm remove delete del down', 'destroy remove'],
  ['ssh console attach bash sh', 'shell'],
  ['create new up launch save make', 'deploy take add'],
  ['log tail', 'logs'],
  ['check lint', 'validate'],
  ['disconnect partition isolate', 'cut'],
  ['connect heal uncut', 'reconnect'],
  ['run', 'deploy exec'],
  ['backup checkpoint rollback revert', 'snapshot'],
  ['scale grow join', 'member add'],
  ['ping traceroute path', 'trace'],
  ['tcpdump sniff pcap wireshark', 'capture'],
  ['topology network', 'graph'],
  ['unpause', 'resume'],
  ['promote failover action', 'do'],
];

/** Gives mistakes in a command line the form of all other errors. @param path e.g. `quorate member` */
export function explainMistakes(command: Command, path: string): void {
  command.configureOutput({ outputError: (text, write) => write(errorText(text, command, path)) });
}

function errorText(text: string, command: Command, path: string): string {
  const [first = '', hint] = text
    .replace(/^error: /, '')
    .trim()
    .split('\n');
  const word = /^unknown command '(.*)'$/s.exec(first)?.[1];
  const quoted = first.replaceAll(/(?<=^| )'(.*?)'(?=$|[ .])/g, '"$1"');
  const message =
    word === undefined ? quoted.charAt(0).toUpperCase() + quoted.slice(1) : `There is no command "${word}"`;
  const meant = word === undefined ? [] : meantBy(word, command);
  const near = meant.length > 0 ? `Did you mean ${meant.map((one) => `\`${path} ${one}\``).join(' or ')}? ` : '';
  const option = word === undefined && hint !== undefined ? `${hint.replaceAll(/[()]/g, '')} ` : '';
  return `quorate: ${message.replace(/\.$/, '')}.\n  fix: ${near}${option}${otherWay(first, command)}See \`${path} --help\`.\n`;
}

/** What to type instead of something that other programs accept. */
function otherWay(mistake: string, command: Command): string {
  if (mistake.startsWith('too many arguments') && command.registeredArguments.at(-1)?.name() === 'node')
    return 'Name one node at a time. ';
  const isTail = command.name() === 'logs' && /^unknown option '(--tail|-n)\b/.test(mistake);
  return isTail ? 'Use --since, e.g. `--since 5m`, or pipe the output into `tail`. ' : '';
}

/**
 * Turns `help snapshot take` into `snapshot take --help`. Commander's own `help` reads only one word, and ends with the
 * exit code that the process has so far, which is a failure until the command has ended.
 */
export function withHelpOption(program: Command, words: readonly string[]): readonly string[] {
  const path: string[] = [];
  let command = program;
  let isAsked = false;
  for (const word of words) {
    if (command.commands.length === 0 || word.startsWith('-')) break;
    if (word === 'help') {
      isAsked = true;
      continue;
    }
    path.push(word);
    const below = command.commands.find((one) => one.name() === word || one.aliases().includes(word));
    // Without `--help`, so that the unknown command is reported.
    if (below === undefined) return isAsked ? path : words;
    command = below;
  }
  return isAsked ? [...path, '--help'] : words;
}

function meantBy(word: string, command: Command): readonly string[] {
  if (word === 'version' && command.parent === null) return ['--version'];
  const known = command.commands.map((one) => one.name()).filter((name) => !name.startsWith('__'));
  const same = synonyms.find(([words]) => words.split(' ').includes(word))?.[1].split(' ') ?? [];
  const found = same.filter((name) => known.includes(name));
  return found.length > 0 ? found : [didYouMean(word, known) ?? []].flat();
}

/** The options of `deploy`, by the key that a lab file has for them. */
const options: Readonly<Record<string, string>> = { nodes: '--nodes', memoryMiB: '--memory' };

/**
 * The backend names a value as lab files do. This names those of a command line as they were typed, e.g.
 * `--set transport`.
 */
export function withOptionNames(text: string, words: readonly string[]): string {
  const typed = words.join(' ').replaceAll(/(^| )(--[\w-]+)=/g, '$1$2 ');
  return text.replaceAll(/`(?:settings\.([\w-]+)|(nodes|memoryMiB))`/g, (all, setting?: string, key?: string) => {
    const names = setting === undefined ? [options[key ?? '']] : [`--set ${setting}`, `--set-file ${setting}`];
    const name = names.find((one) => typed.includes(`${one}${setting === undefined ? ' ' : '='}`));
    return name === undefined ? all : `\`${name}\``;
  });
}
