import { setStatusLine } from '../lib/status-line.ts';

/** The shortest time between two updates. A log gets few lines, and none for quick work. */
const intervalMs = { terminal: 100, log: 5000 } as const;

/**
 * Shows the progress of a long operation. On a terminal it overwrites one line; in a log it adds a new line every few
 * seconds.
 */
export class ProgressLine {
  #text = '';
  #timer: NodeJS.Timeout | undefined;
  #isOnScreen = false;

  constructor(private readonly stream: NodeJS.WriteStream) {}

  show(text: string): void {
    this.#text = text;
    this.#timer ??= setTimeout(() => this.#write(), intervalMs[this.stream.isTTY ? 'terminal' : 'log']);
  }

  /** Erases the line and cancels a pending update. Must be called before anything else is printed. */
  clear(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#isOnScreen) setStatusLine(this.stream, '');
    this.#isOnScreen = false;
  }

  #write(): void {
    this.clear();
    const { stream } = this;
    const line = `… ${this.#text}`;
    if (stream.isTTY) setStatusLine(stream, line);
    else stream.write(`${line}\n`);
    this.#isOnScreen = stream.isTTY;
  }
}
