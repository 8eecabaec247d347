import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import type { TypedCommand } from '../../terminals/lab-shells.ts';
import type { CommandEnd } from '../../terminals/shell-commands.ts';
import { combineCommandEnds } from '../../terminals/typist.ts';
import type { CommandStates } from './command-states.ts';
import type { LabShell } from './lab-shell.ts';

/**
 * A partly typed command block: how many of its lines were typed in one terminal so far, and their results, which were
 * all successful.
 */
interface PartialBlock {
  readonly lines: number;
  readonly ends: readonly CommandEnd[];
}

/**
 * A block that the typed text begins or continues. `key` identifies terminal and block, and `isWhole` is true if the
 * text reaches the block's last line.
 */
interface Match extends PartialBlock {
  readonly command: CommandBlock;
  readonly key: string;
  readonly isWhole: boolean;
}

/**
 * Recognises the commands of a walkthrough step among those that the learner types in terminals, and records their
 * outcomes. A step's command is a block of one or more lines. The learner can enter a block at once or line by line, so
 * partly typed blocks are tracked.
 */
export class TerminalWatch {
  /**
   * The partly typed blocks, by terminal and block. A block can have several commands, and others can be typed between
   * them.
   */
  readonly #partialBlocks = new Map<string, PartialBlock>();

  /** @param commands returns the commands that can be typed now */
  constructor(
    private readonly shell: LabShell,
    private readonly states: CommandStates,
    private readonly commands: () => readonly CommandBlock[],
  ) {}

  /**
   * Handles a command that the learner has started. Returns the callback for its end, or null if it is not one of the
   * step's commands.
   */
  onCommandStarted(typed: TypedCommand): ((end: CommandEnd) => void) | null {
    const matches = this.commands().flatMap((command) => this.#match(command, typed) ?? []);
    if (matches.length === 0) return null;
    const markStoppedCallbacks = matches.map(({ command }) => this.states.begin(command));
    return (end) => {
      if (end.exitCode === 0)
        for (const { key, lines, ends, isWhole } of matches) {
          if (isWhole) this.#partialBlocks.delete(key);
          else this.#partialBlocks.set(key, { lines, ends: [...ends, end] });
        }
      // A block has ended once its last line has run, or any of its lines has failed.
      const ended = matches.filter(({ isWhole }) => isWhole || end.exitCode !== 0);
      const match = this.#chooseMatch(ended, end);
      if (match !== undefined)
        this.states.end(
          match.command,
          this.shell.recordEnd(match.command, combineCommandEnds([...match.ends, end], 0)),
          /* isInTerminal */ true,
        );
      for (const markStopped of markStoppedCallbacks) markStopped();
    };
  }

  clear(): void {
    this.#partialBlocks.clear();
  }

  /**
   * Compares typed text with the next lines of a block, then with its first lines. Returns null if neither is equal.
   */
  #match(command: CommandBlock, { terminalId, node, text }: TypedCommand): Match | null {
    if (command.node !== node) return null;
    // Ignore a leading `clear;` or `reset &&`.
    const typedLines = normaliseLines(text.replace(/^(?:\s*(?:clear|reset)\s*(?:;|&&))+/, ''));
    // The learner can type the saved values, or the variables that stand for them.
    const forms = [this.shell.fill(command), this.shell.formatForDisplay(command)].map(normaliseLines);
    const key = `${terminalId} ${command.id}`;
    // The typed text can continue a partly typed block, or begin the block anew.
    const partialBlock = this.#partialBlocks.get(key);
    const blockStart: PartialBlock = { lines: 0, ends: [] };
    const startingPoints = partialBlock === undefined ? [blockStart] : [partialBlock, blockStart];
    for (const { lines, ends } of startingPoints) {
      const form = forms.find(
        (formLines) => typedLines.length > 0 && typedLines.every((line, at) => line === formLines[lines + at]),
      );
      if (form === undefined) continue;
      return {
        command,
        key,
        ends,
        lines: lines + typedLines.length,
        isWhole: lines + typedLines.length === form.length,
      };
    }
    return null;
  }

  /**
   * Chooses among several matching blocks. A step can have the same command twice, e.g. once to fail and once to
   * succeed, so it prefers one that expects this outcome and is not done yet.
   */
  #chooseMatch(matches: readonly Match[], { exitCode }: CommandEnd): Match | undefined {
    const expected = matches.filter(({ command }) => command.fails === (exitCode !== 0));
    const candidates = expected.length > 0 ? expected : matches;
    return candidates.find(({ command }) => !this.states.isDone(command)) ?? candidates.at(-1);
  }
}

/**
 * Normalises a command for comparison. Extra spaces, empty lines, comment lines, line continuations, and braces or
 * double quotes around a variable are ignored.
 */
function normaliseLines(text: string): readonly string[] {
  return text
    .replaceAll('\\\n', '')
    .replaceAll(/("?)\$\{?(\w+)\}?\1/g, '$$$2')
    .split('\n')
    .map((line) => line.trim().replaceAll(/[ \t]+/g, ' '))
    .filter((line) => line !== '' && !line.startsWith('#'));
}
