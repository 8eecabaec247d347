import { SerializeAddon } from '@xterm/addon-serialize';
import { Unicode11Addon } from '@xterm/addon-unicode11';
import { Terminal } from '@xterm/headless';
import { findIncompleteSequenceStart } from './incomplete-tail.ts';

/** Lines of scrollback that survive a reload of the page. */
const scrollbackLines = 10_000;

/**
 * How many of the latest bytes of output are retained, in case they end in an incomplete escape sequence. Longer
 * sequences, e.g. images, are lost if a page attaches in the middle of one.
 */
const maxTailBytes = 4096;

/**
 * Private modes that SerializeAddon 0.14 does not save (see its `_serializeModes`), with their defaults: cursor
 * visibility, and the encodings of mouse reports (UTF-8, SGR, urxvt, SGR pixels).
 */
const extraModes: ReadonlyMap<number, boolean> = new Map([
  [25, true],
  [1005, false],
  [1006, false],
  [1015, false],
  [1016, false],
]);

export interface ScreenSize {
  readonly cols: number;
  readonly rows: number;
}

/**
 * The backend's copy of a terminal's screen, a headless xterm. A page that is reloaded or attaches late is redrawn from
 * it.
 */
export class HeadlessScreen {
  readonly #terminal: Terminal;
  readonly #serializer = new SerializeAddon();
  readonly #extraModeStates = new Map(extraModes);
  #tail = new Uint8Array(0);
  #pendingBytes = 0;
  /** Whether a program has limited scrolling to a part of the screen. */
  #hasScrollRegion = false;

  constructor(size: ScreenSize) {
    this.#terminal = new Terminal({ ...size, scrollback: scrollbackLines, allowProposedApi: true });
    // The addons are typed for @xterm/xterm. The headless terminal has everything they use.
    type Addon = Parameters<Terminal['loadAddon']>[0];
    this.#terminal.loadAddon(this.#serializer as unknown as Addon);
    // Use the same character widths as the page. Otherwise text after an emoji would move after a reload.
    this.#terminal.loadAddon(new Unicode11Addon() as unknown as Addon);
    this.#terminal.unicode.activeVersion = '11';
    // The handlers below only observe. Returning false lets xterm process the sequence as usual.
    const isHandled = false;
    // Track the extra modes: `CSI ? MODE h` (DECSET) sets a mode, and `CSI ? MODE l` (DECRST) resets it.
    for (const final of ['h', 'l']) {
      this.#terminal.parser.registerCsiHandler({ prefix: '?', final }, (params) => {
        for (const mode of params)
          if (typeof mode === 'number' && extraModes.has(mode)) this.#extraModeStates.set(mode, final === 'h');
        return isHandled;
      });
    }
    // `CSI TOP ; BOTTOM r` (DECSTBM) sets the scroll region. Without parameters, which arrive as 0, it removes the
    // region.
    this.#terminal.parser.registerCsiHandler({ final: 'r' }, (params) => {
      this.#hasScrollRegion = params.some((line) => line !== 0);
      return isHandled;
    });
  }

  /** Bytes that were written but not processed yet. */
  get pendingBytes(): number {
    return this.#pendingBytes;
  }

  /**
   * How many lines the screen holds, including its scrollback. A caller can drop plain text that is followed by this
   * many lines, since it would scroll away anyway. Returns Infinity while dropping text is not safe.
   */
  get capacityInLines(): number {
    const endsInsideSequence = findIncompleteSequenceStart(this.#tail) < this.#tail.length;
    const isDroppingSafe = this.#pendingBytes === 0 && !endsInsideSequence && this.scrollsWholeScreen;
    return isDroppingSafe ? scrollbackLines + this.#terminal.rows : Infinity;
  }

  /** Whether new lines move the whole screen into the scrollback, as far as the output has been processed. */
  get scrollsWholeScreen(): boolean {
    return !this.usesAlternateBuffer && !this.#hasScrollRegion;
  }

  /** Whether a full-screen program uses the screen. */
  get usesAlternateBuffer(): boolean {
    return this.#terminal.buffer.active.type === 'alternate';
  }

  /** Registers a listener for the titles that programs set (OSC 0 and 2). */
  onTitle(listener: (title: string) => void): void {
    this.#terminal.onTitleChange(listener);
  }

  /**
   * Registers a listener for the terminal's replies to queries of programs, e.g. for the cursor position or the
   * terminal type.
   */
  onReply(listener: (reply: string) => void): void {
    this.#terminal.onData(listener);
  }

  /** Writes output to the screen. Calls `onDone` when the bytes have been processed. */
  write(bytes: Uint8Array, onDone?: () => void): void {
    this.#pendingBytes += bytes.length;
    this.#terminal.write(bytes, () => {
      this.#pendingBytes -= bytes.length;
      this.#updateTail(bytes);
      onDone?.();
    });
  }

  /**
   * Once everything written so far has been processed, calls back with bytes that redraw it: scrollback, screen, modes,
   * and the beginning of an incomplete escape sequence. The caller has to send any later output after these bytes.
   */
  serialise(onSerialised: (bytes: Uint8Array) => void): void {
    // The callback of an empty write runs after all earlier writes have been processed.
    this.#terminal.write('', () => {
      const changedModes = [...this.#extraModeStates].filter(([mode, isSet]) => extraModes.get(mode) !== isSet);
      const modeSequences = changedModes.map(([mode, isSet]) => `\x1b[?${mode}${isSet ? 'h' : 'l'}`).join('');
      const redrawBytes = Buffer.from(this.#serializer.serialize({ scrollback: scrollbackLines }) + modeSequences);
      onSerialised(Buffer.concat([redrawBytes, this.#tail.subarray(findIncompleteSequenceStart(this.#tail))]));
    });
  }

  resize(size: ScreenSize): void {
    this.#terminal.resize(size.cols, size.rows);
  }

  close(): void {
    this.#terminal.dispose();
  }

  #updateTail(bytes: Uint8Array): void {
    // Copy the tail, so that the much larger buffers of the engine can be freed.
    const joined = bytes.length >= maxTailBytes ? bytes : Buffer.concat([this.#tail, bytes]);
    this.#tail = joined.slice(Math.max(0, joined.length - maxTailBytes));
  }
}
