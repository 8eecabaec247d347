import type { CommandBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import type { TypedCommand } from '../../terminals/lab-shells.ts';
import type { CommandEnd } from '../../terminals/shell-commands.ts';
import { combineCommandEnds } from '../../terminals/typist.ts';
import type { CommandStates } from './command-states.ts';
import type { LabShell } from './lab-shell.ts';

/** A block of which only the first lines have been typed. All of them succeeded. */
interface PartialBlock {
  readonly typedLineCount: number;
  readonly results: readonly CommandEnd[];
}

/** A block that the typed text begins or continues. */
interface Match extends PartialBlock {
  readonly block: CommandBlock;
  /** The key in `#partialBlocks`. */
  readonly key: string;
  readonly isComplete: boolean;
}

/**
 * Recognises a walkthrough step's command blocks in what the learner types in terminals, and records their outcomes. A
 * block has one or more lines. The learner can enter it at once or line by line, so partly typed blocks are tracked.
 */
export class TerminalWatch {
  /** By terminal and block. The learner can type unrelated commands between the lines of a block. */
  readonly #partialBlocks = new Map<string, PartialBlock>();

  /** @param listBlocks returns the blocks that can be typed now */
  constructor(
    private readonly shell: LabShell,
    private readonly states: CommandStates,
    private readonly listBlocks: () => readonly CommandBlock[],
  ) {}

  /**
   * Handles a command that the learner has started. Returns the callback for its end, or null if it belongs to none of
   * the step's blocks.
   */
  onCommandStarted(typed: TypedCommand): ((end: CommandEnd) => void) | null {
    const matches = this.listBlocks().flatMap((block) => this.#match(block, typed) ?? []);
    if (matches.length === 0) return null;
    const markStoppedCallbacks = matches.map(({ block }) => this.states.markRunning(block));
    return (end) => {
      if (end.exitCode === 0)
        for (const { key, typedLineCount, results, isComplete } of matches) {
          if (isComplete) this.#partialBlocks.delete(key);
          else this.#partialBlocks.set(key, { typedLineCount, results: [...results, end] });
        }
      // A block has ended once its last line has run, or any of its lines has failed.
      const endedMatches = matches.filter(({ isComplete }) => isComplete || end.exitCode !== 0);
      const match = this.#chooseMatch(endedMatches, end);
      if (match !== undefined)
        this.states.recordResult(
          match.block,
          this.shell.recordEnd(match.block, combineCommandEnds([...match.results, end], 0)),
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
  #match(block: CommandBlock, { terminalId, node, text }: TypedCommand): Match | null {
    if (block.node !== node) return null;
    // Ignore a leading `clear;` or `reset &&`.
    const typedLines = normaliseLines(text.replace(/^(?:\s*(?:clear|reset)\s*(?:;|&&))+/, ''));
    // The learner can type the saved values, or the variables that stand for them.
    const acceptedSpellings = [this.shell.substituteVariables(block), this.shell.formatForDisplay(block)].map(
      normaliseLines,
    );
    const key = `${terminalId} ${block.id}`;
    // The typed text can continue a partly typed block, or begin the block anew.
    const partialBlock = this.#partialBlocks.get(key);
    const blockStart: PartialBlock = { typedLineCount: 0, results: [] };
    const startingPoints = partialBlock === undefined ? [blockStart] : [partialBlock, blockStart];
    for (const { typedLineCount, results } of startingPoints) {
      const matchingSpelling = acceptedSpellings.find(
        (blockLines) =>
          typedLines.length > 0 && typedLines.every((line, index) => line === blockLines[typedLineCount + index]),
      );
      if (matchingSpelling === undefined) continue;
      return {
        block,
        key,
        results,
        typedLineCount: typedLineCount + typedLines.length,
        isComplete: typedLineCount + typedLines.length === matchingSpelling.length,
      };
    }
    return null;
  }

  /**
   * Chooses among several matching blocks. A step can have the same block twice, e.g. once to fail and once to succeed.
   * Prefers a block that expects this outcome and is not done yet.
   */
  #chooseMatch(matches: readonly Match[], { exitCode }: CommandEnd): Match | undefined {
    const hasFailed = exitCode !== 0;
    const expectingThisOutcome = matches.filter(({ block }) => block.fails === hasFailed);
    const candidates = expectingThisOutcome.length > 0 ? expectingThisOutcome : matches;
    return candidates.find(({ block }) => !this.states.isDone(block)) ?? candidates.at(-1);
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
