import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import type { TypedCommand } from '../../terminals/lab-shells.ts';
import type { CommandEnd } from '../../terminals/shell-commands.ts';
import { joined } from '../../terminals/typist.ts';
import type { CommandStates } from './command-states.ts';
import type { LabShell } from './lab-shell.ts';

/** The lines of a block that were typed in one terminal so far, all with success. */
interface Begun {
  readonly lines: number;
  readonly ends: readonly CommandEnd[];
}

interface Match extends Begun {
  readonly command: CommandBlock;
  readonly key: string;
  readonly isWhole: boolean;
}

/** Recognises the commands of a step among those that the learner types, and notes how they end. */
export class TerminalWatch {
  /** By terminal and block. A block can have several commands, and others can be typed between them. */
  readonly #begun = new Map<string, Begun>();

  /** @param commands those that can be typed now */
  constructor(
    private readonly shell: LabShell,
    private readonly states: CommandStates,
    private readonly commands: () => readonly CommandBlock[],
  ) {}

  /** Returns what is to be called when the command ends; null if it is none of the step. */
  started(typed: TypedCommand): ((end: CommandEnd) => void) | null {
    const matches = this.commands().flatMap((command) => this.#match(command, typed) ?? []);
    if (matches.length === 0) return null;
    const stops = matches.map(({ command }) => this.states.begin(command));
    return (end) => {
      if (end.exitCode === 0)
        for (const { key, lines, ends, isWhole } of matches) {
          if (isWhole) this.#begun.delete(key);
          else this.#begun.set(key, { lines, ends: [...ends, end] });
        }
      const ended = matches.filter(({ isWhole }) => isWhole || end.exitCode !== 0);
      const match = this.#meant(ended, end);
      if (match !== undefined)
        this.states.end(match.command, this.shell.take(match.command, joined([...match.ends, end], 0)), true);
      for (const stop of stops) stop();
    };
  }

  clear(): void {
    this.#begun.clear();
  }

  #match(command: CommandBlock, { terminalId, node, text }: TypedCommand): Match | null {
    if (command.node !== node) return null;
    const typed = linesOf(text.replace(/^(?:\s*(?:clear|reset)\s*(?:;|&&))+/, ''));
    const forms = [this.shell.fill(command), this.shell.asShown(command)].map(linesOf);
    const key = `${terminalId} ${command.id}`;
    for (const { lines, ends } of [this.#begun.get(key) ?? [], { lines: 0, ends: [] }].flat()) {
      const form = forms.find((all) => typed.length > 0 && typed.every((line, at) => line === all[lines + at]));
      if (form === undefined) continue;
      return { command, key, ends, lines: lines + typed.length, isWhole: lines + typed.length === form.length };
    }
    return null;
  }

  /** A step can have the same command twice, e.g. where it fails and where it works. */
  #meant(matches: readonly Match[], { exitCode }: CommandEnd): Match | undefined {
    const expected = matches.filter(({ command }) => command.fails === (exitCode !== 0));
    const likely = expected.length > 0 ? expected : matches;
    return likely.find(({ command }) => !this.states.isDone(command)) ?? likely.at(-1);
  }
}

/** Spaces, empty lines, comment lines, continued lines, and braces or double quotes around a variable do not matter. */
function linesOf(text: string): readonly string[] {
  return text
    .replaceAll('\\\n', '')
    .replaceAll(/("?)\$\{?(\w+)\}?\1/g, '$$$2')
    .split('\n')
    .map((line) => line.trim().replaceAll(/[ \t]+/g, ' '))
    .filter((line) => line !== '' && !line.startsWith('#'));
}
