import type { WireError } from '../../../shared/errors.ts';
import type { TerminalInfo } from '../../../shared/model/terminal.ts';
import type { Attached } from '../../engines/node-access.ts';
import type { TerminalSink, TerminalSource } from '../../lib/rpc/door.ts';
import { Backlog } from './backlog.ts';
import { Feed } from './feed.ts';
import { Pace } from './pace.ts';
import { Screen, type ScreenSize } from './screen.ts';
import type { OnCommand } from './shell-commands.ts';
import { Typist } from './typist.ts';

/**
 * The program is paused while more than `high` bytes wait for the screen, and resumed below `low`. The effect of Ctrl-C
 * is only visible after these bytes, plus those buffered in the engine if the program is paused (measured: 1.4 MB with
 * Docker 20.10). The worst case are lines of one letter, which xterm processes at 6 MB/s (Node 20). `high` is more of
 * them than the scrollback holds, so most are dropped. Plain text that scrolls can wait up to `plain`, which is a whole
 * scrollback of wide lines: only then can any of it be dropped.
 */
const backlogLimits = { high: 1024 * 1024, plain: 2560 * 1024, low: 64 * 1024 } as const;

/**
 * Bytes written to the screen at once. The rest waits until these are processed, since only then is it known how much
 * of it can be dropped.
 */
const atOnceBytes = 32 * 1024;

/**
 * Resets what a program may have left on when it was killed: colours, mouse reports, bracketed paste, a hidden cursor.
 */
const resetModes = '\x1b[0m\x1b[?1000;1002;1003;1005;1006;1015;2004l\x1b[?25h';
const leaveAlternate = '\x1b[?1049l';

export interface TerminalOptions {
  readonly terminalId: string;
  readonly key: string;
  readonly lab: string;
  readonly node: string;
  readonly size: ScreenSize;
  /** Called with the commands that the user types. */
  readonly onCommand?: OnCommand;
  /** Called when the shell waits for a command. */
  readonly onIdle?: () => void;
}

/**
 * A terminal: one screen, shown on any number of pages. It stays when pages are closed or its node is restarted. Its
 * owner then starts a new shell in it (`run`).
 */
export class Terminal {
  readonly terminalId: string;
  readonly key: string;
  readonly lab: string;
  readonly node: string;
  readonly typist: Typist;
  readonly #screen: Screen;
  readonly #backlog = new Backlog();
  readonly #pace = new Pace(() => this.#passOn());
  readonly #feeds = new Set<Feed>();
  readonly #watchers = new Set<(info: TerminalInfo) => void>();
  #size: ScreenSize;
  #title: string;
  #state: TerminalInfo['state'] = 'waiting';
  #shell: Attached | null = null;
  #isPaused = false;
  #isPassingOn = false;

  constructor(options: TerminalOptions) {
    this.terminalId = options.terminalId;
    this.key = options.key;
    this.lab = options.lab;
    this.node = options.node;
    const { onCommand = () => null, onIdle = () => undefined } = options;
    this.typist = new Typist((keys) => this.#write(keys), onCommand, onIdle);
    this.#title = options.node;
    this.#size = options.size;
    this.#screen = new Screen(options.size);
    this.#screen.onTitle((title) => {
      this.#title = title === '' ? this.node : title;
      this.#notify();
    });
    this.#screen.onReply((reply) => {
      // An attached page sends its own reply, and the program must not get two.
      if (this.#feeds.size === 0) this.#shell?.write(Buffer.from(reply));
    });
  }

  get info(): TerminalInfo {
    const { terminalId, key, lab, node } = this;
    return { terminalId, key, lab, node, state: this.#state, title: this.#title };
  }

  get size(): ScreenSize {
    return this.#size;
  }

  get state(): TerminalInfo['state'] {
    return this.#state;
  }

  /** Calls back with the current state at once, then at each change. Returns a function that stops this. */
  watch(onInfo: (info: TerminalInfo) => void): () => void {
    this.#watchers.add(onInfo);
    onInfo(this.info);
    return () => this.#watchers.delete(onInfo);
  }

  /**
   * Connects a shell to the screen. `onEnd` is called when the shell ends by itself, with null if the connection broke.
   */
  run(shell: Attached, onEnd: (exitCode: number | null) => void): void {
    this.#shell = shell;
    this.#isPaused = false;
    this.#state = 'open';
    shell.onData((bytes) => {
      this.#print(bytes);
      if (this.#shell === shell) this.typist.commands.output(bytes);
    });
    shell.onEnd((exitCode) => {
      if (this.#shell !== shell) return;
      this.#shell = null;
      this.typist.end();
      onEnd(exitCode);
    });
    this.#notify();
  }

  /**
   * Prints a grey line below the previous output, e.g. why there is no shell. Terminals adjust this colour, unlike dim
   * text, until it can be read.
   */
  printNotice(line: string): void {
    const leave = this.#screen.isAlternate ? leaveAlternate : '';
    this.#print(Buffer.from(`${leave}${resetModes}\r\n\x1b[90m${line}\x1b[0m\r\n`));
  }

  /** Called when its node is down: keeps the screen until `run` is called. */
  waitForNode(): void {
    this.#state = 'waiting';
    this.#notify();
  }

  /** Attaches a page. It gets the current screen, then all further output, without gaps or repetitions. */
  attach(sink: TerminalSink): TerminalSource {
    const feed = new Feed(sink);
    this.#feeds.add(feed);
    this.#screen.snapshot((snapshot) => {
      feed.begin(snapshot);
      this.#passOn();
    });
    return {
      write: (bytes) => this.#write(bytes),
      ack: (byteCount) => {
        feed.ack(byteCount);
        this.#passOn();
      },
      detach: () => {
        this.#feeds.delete(feed);
        this.#passOn();
      },
    };
  }

  async resize(size: ScreenSize): Promise<void> {
    if (size.cols === this.#size.cols && size.rows === this.#size.rows) return;
    this.#size = size;
    this.#screen.resize(size);
    await this.#shell?.resize(size.cols, size.rows);
  }

  /** Ends the shell with everything in it, and the streams of all pages. */
  async close(error: WireError | null): Promise<void> {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    const shell = this.#shell;
    this.#shell = null;
    this.typist.end();
    this.#notify();
    this.#isPassingOn = true;
    while (this.#passOnPiece());
    for (const feed of this.#feeds) feed.finish(error);
    this.#feeds.clear();
    this.#watchers.clear();
    // Close it after the snapshots that pages still wait for.
    this.#screen.snapshot(() => this.#screen.close());
    await shell?.kill();
  }

  #write(keys: Uint8Array): void {
    this.typist.commands.input(keys);
    this.#shell?.write(keys);
  }

  #print(bytes: Uint8Array): void {
    if (this.#state === 'closed') return;
    this.#backlog.push(bytes);
    this.#pace.arrived();
    this.#passOn();
  }

  /** Passes on waiting output, as fast as the screen and all pages can take it. */
  #passOn(): void {
    // A page can acknowledge synchronously, which calls this again before the next page has got its piece.
    if (this.#isPassingOn) return;
    this.#isPassingOn = true;
    while (!this.#lags && (this.#screen.pendingBytes === 0 || this.#waitingBytes <= atOnceBytes)) {
      this.#backlog.dropOld(this.#screen.keptLines);
      if (this.#isFlooded || !this.#passOnPiece()) break;
    }
    this.#isPassingOn = false;
    this.#pauseIfNeeded();
  }

  /** Passes on one piece of output; false if there is none. */
  #passOnPiece(): boolean {
    const piece = this.#backlog.take();
    if (!piece) return false;
    this.#pace.shown(piece.length);
    this.#screen.write(piece, () => this.#passOn());
    for (const feed of this.#feeds) feed.push(piece);
    return true;
  }

  get #waitingBytes(): number {
    return this.#backlog.bytes + this.#screen.pendingBytes;
  }

  /** Whether the next piece should wait, because it may be dropped soon. */
  get #isFlooded(): boolean {
    return this.#pace.holds && !this.#isPaused && this.#canDrop;
  }

  get #canDrop(): boolean {
    return this.#backlog.beginsPlain && this.#screen.scrolls;
  }

  get #lags(): boolean {
    return [...this.#feeds].some((feed) => feed.lags);
  }

  /** Pauses the program while too much output waits. */
  #pauseIfNeeded(): void {
    if (!this.#shell) return;
    const high = this.#canDrop ? backlogLimits.plain : backlogLimits.high;
    const shouldPause = this.#backlog.bytes > (this.#isPaused ? backlogLimits.low : high);
    if (shouldPause === this.#isPaused) return;
    this.#isPaused = shouldPause;
    if (shouldPause) this.#shell.pause();
    else this.#shell.resume();
  }

  #notify(): void {
    for (const watcher of this.#watchers) watcher(this.info);
  }
}
