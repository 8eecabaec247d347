import { toWireError, type WireError } from '../../../shared/errors.ts';
import type { TerminalInfo } from '../../../shared/model/terminal.ts';
import type { AttachedProcess } from '../../engines/node-access.ts';
import type { TerminalSink, TerminalSource } from '../../lib/rpc/handlers.ts';
import { OutputBacklog } from './backlog.ts';
import { TerminalFeed } from './feed.ts';
import { OutputThrottle } from './output-throttle.ts';
import { PromptGate } from './prompt-gate.ts';
import { HeadlessScreen, type ScreenSize } from './screen.ts';
import type { OnCommand, OnCommandEnded } from './shell-commands.ts';
import { TerminalTypist } from './typist.ts';

/**
 * The sizes of the backlog (the output that waits for the screen) at which the shell is paused and resumed. They are
 * small, because the user only sees the effect of Ctrl-C after the backlog, and after what the engine has buffered
 * (measured: 1.4 MB with Docker 20.10).
 */
const backlogLimitsBytes = {
  /**
   * The usual limit. It is enough for a whole scrollback of very short lines, which xterm processes most slowly (6 MB/s
   * with Node 20).
   */
  pauseAbove: 1024 * 1024,
  /**
   * The limit while old output can be dropped. It is higher, because a line is only dropped once a whole scrollback of
   * newer lines is waiting, and wide lines need this much room for that.
   */
  pauseDroppableAbove: 2560 * 1024,
  resumeBelow: 64 * 1024,
} as const;

/**
 * Up to this many waiting bytes, pieces are written to the screen without waiting for it. Above it, a piece is only
 * written once the screen has processed the last one, since the screen's state decides what can be dropped.
 */
const maxUnpacedBytes = 32 * 1024;

/**
 * Resets what a program may have left on when it was killed: colours, mouse reports, bracketed paste, a hidden cursor.
 */
const resetModesSequence = '\x1b[0m\x1b[?1000;1002;1003;1005;1006;1015;2004l\x1b[?25h';
/** Leaves the alternate screen, which full-screen programs use. */
const leaveAlternateScreenSequence = '\x1b[?1049l';

export interface TerminalOptions {
  readonly terminalId: string;
  /** The name by which the page that opened the terminal finds it again. */
  readonly key: string;
  readonly lab: string;
  readonly node: string;
  readonly size: ScreenSize;
  /** Called with the commands that the user types. */
  readonly onCommand?: OnCommand;
  readonly onCommandEnded?: OnCommandEnded;
  /** Called when the shell waits for a command. */
  readonly onIdle?: () => void;
}

/**
 * One terminal on a node. It connects a shell to a headless screen in the backend, and to any number of pages of the
 * user interface. It outlives closed pages and restarts of its node: after a restart, `Terminals` gives it a new shell
 * with {@link connectShell}.
 *
 * The shell's output waits in a backlog. From there it goes in pieces to the screen, and to each page's flow-controlled
 * stream (its feed). During a flood of output, pieces are held back, and plain text that would scroll out of the
 * scrollback is dropped. If the backlog still grows too large, the shell is paused.
 */
export class Terminal {
  readonly terminalId: string;
  readonly key: string;
  readonly lab: string;
  readonly node: string;
  /** Tracks the shell's commands, and types commands for walkthroughs. */
  readonly typist: TerminalTypist;
  readonly #screen: HeadlessScreen;
  readonly #backlog = new OutputBacklog();
  readonly #throttle = new OutputThrottle(() => this.#flush());
  readonly #feeds = new Set<TerminalFeed>();
  readonly #watchers = new Set<(info: TerminalInfo) => void>();
  #size: ScreenSize;
  #title: string;
  #state: TerminalInfo['state'] = 'waiting';
  #shell: AttachedProcess | null = null;
  #promptGate: PromptGate | null = null;
  #hasHadShell = false;
  #isPaused = false;
  #isFlushing = false;

  constructor(options: TerminalOptions) {
    this.terminalId = options.terminalId;
    this.key = options.key;
    this.lab = options.lab;
    this.node = options.node;
    const { onCommand = () => null, onIdle = () => undefined } = options;
    this.typist = new TerminalTypist(
      (keys) => this.#sendKeys(keys),
      onCommand,
      () => {
        this.#promptGate?.open();
        onIdle();
      },
      options.onCommandEnded,
    );
    this.#title = options.node;
    this.#size = options.size;
    this.#screen = new HeadlessScreen(options.size);
    this.#screen.onTitle((title) => {
      this.#title = title === '' ? this.node : title;
      this.#notifyWatchers();
    });
    this.#screen.onReply((reply) => {
      // The screen replies to the program's terminal queries. An attached page replies too, so the screen's reply is
      // only passed on while no page is attached.
      if (this.#feeds.size === 0) this.#shell?.write(Buffer.from(reply));
    });
  }

  get info(): TerminalInfo {
    const { terminalId, key, lab, node } = this;
    return { terminalId, key, lab, node, state: this.#state, title: this.#title };
  }

  /** Whether a page is attached. */
  get isShown(): boolean {
    return this.#feeds.size > 0;
  }

  get size(): ScreenSize {
    return this.#size;
  }

  get state(): TerminalInfo['state'] {
    return this.#state;
  }

  /** Whether a shell was ever connected, even one that has ended. */
  get hasHadShell(): boolean {
    return this.#hasHadShell;
  }

  /** Calls back with the current state at once, then at each change. Returns a function that unsubscribes. */
  watch(onInfo: (info: TerminalInfo) => void): () => void {
    this.#watchers.add(onInfo);
    onInfo(this.info);
    return () => this.#watchers.delete(onInfo);
  }

  /**
   * Connects a shell to the screen.
   * @param onEnd called with the exit code when the shell exits by itself, or with null if the connection broke
   */
  connectShell(shell: AttachedProcess, onEnd: (exitCode: number | null) => void): void {
    this.#shell = shell;
    this.#promptGate = new PromptGate((keys) => {
      if (this.#shell === shell) this.#sendKeys(keys);
    });
    this.#hasHadShell = true;
    this.#isPaused = false;
    this.#state = 'open';
    shell.onData((bytes) => {
      this.#enqueueOutput(bytes);
      if (this.#shell === shell) this.typist.commandTracker.handleOutput(bytes);
    });
    shell.onEnd((exitCode) => {
      if (this.#shell !== shell) return;
      this.#shell = null;
      this.typist.onShellExit();
      onEnd(exitCode);
    });
    this.#notifyWatchers();
  }

  /**
   * Prints a grey line below the previous output, e.g. why there is no shell. It uses a colour rather than the "dim"
   * attribute, because terminals adjust the contrast of colours to keep them readable, but not that of dim text.
   */
  printNotice(line: string): void {
    const leaveSequence = this.#screen.usesAlternateBuffer ? leaveAlternateScreenSequence : '';
    this.#enqueueOutput(Buffer.from(`${leaveSequence}${resetModesSequence}\r\n\x1b[90m${line}\x1b[0m\r\n`));
  }

  /** Call this when the node is down. The screen stays as it is until {@link connectShell} is called. */
  waitForNode(): void {
    this.#state = 'waiting';
    this.#notifyWatchers();
  }

  /** Attaches a page. It gets the current screen, then all further output, without gaps or repetitions. */
  attach(sink: TerminalSink): TerminalSource {
    const feed = new TerminalFeed(sink);
    this.#feeds.add(feed);
    this.#screen.serialise((snapshot) => {
      feed.begin(snapshot);
      this.#flush();
    });
    return {
      write: (bytes) => this.#promptGate?.send(bytes),
      ack: (byteCount) => {
        feed.ack(byteCount);
        this.#flush();
      },
      detach: () => {
        this.#feeds.delete(feed);
        this.#flush();
      },
    };
  }

  async resize(size: ScreenSize): Promise<void> {
    if (size.cols === this.#size.cols && size.rows === this.#size.rows) return;
    this.#size = size;
    this.#screen.resize(size);
    await this.resizeShell();
  }

  /** Tells the shell the screen's size. It never fails, because a shell with the wrong size still works. */
  async resizeShell(attemptsLeft = 3): Promise<void> {
    const shell = this.#shell;
    try {
      await shell?.resize(this.#size.cols, this.#size.rows);
    } catch (thrown) {
      if (this.#shell !== shell) return;
      if (attemptsLeft > 1) return this.resizeShell(attemptsLeft - 1);
      this.printNotice(
        `The shell was not told its new size, so lines may wrap wrongly: ${toWireError(thrown).message}`,
      );
    }
  }

  /** Kills the shell with everything in it, and ends the streams of all pages. */
  async close(error: WireError | null): Promise<void> {
    if (this.#state === 'closed') return;
    this.#state = 'closed';
    const shell = this.#shell;
    this.#shell = null;
    this.typist.onShellExit();
    this.#notifyWatchers();
    // Send the whole backlog without throttling, and block any further `#flush`.
    this.#isFlushing = true;
    let hasMore = true;
    while (hasMore) hasMore = this.#flushPiece();
    for (const feed of this.#feeds) feed.finish(error);
    this.#feeds.clear();
    this.#watchers.clear();
    // Newly attached pages may still be waiting for the screen's content. Requests for it are served in order, so this
    // last one closes the screen only after them.
    this.#screen.serialise(() => this.#screen.close());
    await shell?.kill();
  }

  #sendKeys(keys: Uint8Array): void {
    this.typist.commandTracker.handleInput(keys);
    this.#shell?.write(keys);
  }

  #enqueueOutput(bytes: Uint8Array): void {
    if (this.#state === 'closed') return;
    this.#backlog.push(bytes);
    this.#throttle.recordArrival();
    this.#flush();
  }

  /** Sends waiting output to the screen and all pages, as fast as they can take it. */
  #flush(): void {
    // Guard against re-entry: a page can acknowledge synchronously, which calls this again before the next page has
    // received its piece.
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    const canScreenTakeMore = () => this.#screen.pendingBytes === 0 || this.#waitingBytes <= maxUnpacedBytes;
    while (!this.#isAnyFeedLagging && canScreenTakeMore()) {
      this.#backlog.dropScrolledOut(this.#screen.capacityInLines);
      if (this.#shouldHoldBackOutput) break;
      const hasSentPiece = this.#flushPiece();
      if (!hasSentPiece) break;
    }
    this.#isFlushing = false;
    this.#pauseIfNeeded();
  }

  /** Sends one piece of output to the screen and all pages. Returns false if there is none. */
  #flushPiece(): boolean {
    const piece = this.#backlog.takeOldest();
    if (!piece) return false;
    this.#throttle.recordShown(piece.length);
    this.#screen.write(piece, () => this.#flush());
    for (const feed of this.#feeds) feed.push(piece);
    return true;
  }

  /** The output that the screen has not processed yet, whether it is in the backlog or already written. */
  get #waitingBytes(): number {
    return this.#backlog.bytes + this.#screen.pendingBytes;
  }

  /**
   * Whether to keep the next piece in the backlog, because output is flooding and newer lines may soon let it be
   * dropped. A paused shell sends no newer lines, so nothing is held back then.
   */
  get #shouldHoldBackOutput(): boolean {
    return this.#throttle.isThrottling && !this.#isPaused && this.#canDropOldOutput;
  }

  /**
   * Whether the oldest piece would leave no trace once it has scrolled out. That needs plain text (only characters,
   * line ends and colours), and a screen that scrolls as a whole, unlike that of a full-screen program.
   */
  get #canDropOldOutput(): boolean {
    return this.#backlog.isOldestPiecePlain && this.#screen.scrollsWholeScreen;
  }

  /** Whether a page is behind with acknowledging its output. The screen and all other pages then wait for it. */
  get #isAnyFeedLagging(): boolean {
    return [...this.#feeds].some((feed) => feed.isLagging);
  }

  /** Pauses the shell when the backlog is too large, and resumes it when the backlog has drained. */
  #pauseIfNeeded(): void {
    if (!this.#shell) return;
    const pauseLimitBytes = this.#canDropOldOutput
      ? backlogLimitsBytes.pauseDroppableAbove
      : backlogLimitsBytes.pauseAbove;
    // Once paused, the shell stays paused until the backlog has shrunk much further.
    const limitBytes = this.#isPaused ? backlogLimitsBytes.resumeBelow : pauseLimitBytes;
    const shouldPause = this.#backlog.bytes > limitBytes;
    if (shouldPause === this.#isPaused) return;
    this.#isPaused = shouldPause;
    if (shouldPause) this.#shell.pause();
    else this.#shell.resume();
  }

  #notifyWatchers(): void {
    for (const watcher of this.#watchers) watcher(this.info);
  }
}
