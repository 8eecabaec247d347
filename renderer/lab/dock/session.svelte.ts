import { FitAddon } from '@xterm/addon-fit';
import { SearchAddon } from '@xterm/addon-search';
import { Unicode11Addon } from '@xterm/addon-unicode11';
import { WebLinksAddon } from '@xterm/addon-web-links';
import { Terminal, type ITheme } from '@xterm/xterm';
import { toWireError, type WireError } from '../../../shared/errors.ts';
import type { TerminalInfo } from '../../../shared/model/terminal.ts';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import type { TerminalStream } from '../../../shared/rpc/terminal-stream.ts';
import type { TerminalOptionValues } from './terminal-options.svelte.ts';
import { isUserInput } from './user-input.ts';
import { dockWords } from './words.ts';

/**
 * The state of a shell session:
 * - `opening`: the shell has been requested.
 * - `failed`: that request has failed.
 * - `away`: disconnected from the backend, and reconnecting automatically.
 * - `open`, `closed`, or `waiting` for the node to run: as the backend reports it.
 */
export type ShellSessionState = 'opening' | TerminalInfo['state'] | 'away' | 'failed';

/** The callbacks through which a shell session reports input to the dock. */
export interface ShellSessionCallbacks {
  /** Called when the user types or pastes into this terminal, but not for the terminal's automatic responses. */
  onTyped(session: ShellSession, data: string): void;
  onUrlClicked(uri: string): void;
  /** Returns true if the page handled the key, so that the shell does not get it. */
  handleKey(event: KeyboardEvent): boolean;
}

const scrollbackLines = 10_000;

/** How long a button's command waits for its shell. Any later, it would surprise the user. */
const commandTimeoutMs = 30_000;

/** A button's command that waits for its shell. */
interface PendingCommand {
  readonly text: string;
  readonly expiresAt: number;
  /** To be called with null once it is typed, or with the reason why it is not. */
  readonly settle: (failure: string | null) => void;
}

/** A search counts and highlights at most this many matches. */
export const highlightLimit = 1000;

/**
 * One shell in the dock: its xterm terminal and its stream to the backend. It exists as long as its tab, whether shown
 * or not. `key` identifies the shell, so that a new session reconnects to it after a page reload.
 */
export class ShellSession {
  readonly terminal: Terminal;
  readonly search = new SearchAddon({ highlightLimit });
  readonly #fitAddon = new FitAddon();
  #state = $state.raw<ShellSessionState>('opening');
  #error = $state.raw<WireError | null>(null);
  #title = $state('');
  #hasUnseenOutput = $state(false);
  #isVisible = false;
  #info: TerminalInfo | null = null;
  #stream: TerminalStream | null = null;
  #unsubscribeFromInfo: () => void = () => undefined;
  #isMounted = false;
  #hasReplayedScreen = false;
  #shouldFocusOnMount = false;
  #isDisposed = false;
  #queuedInput: string[] = [];
  readonly #pendingCommands: PendingCommand[] = [];

  constructor(
    private readonly client: BackendClient,
    readonly lab: string,
    readonly node: string,
    readonly key: string,
    callbacks: ShellSessionCallbacks,
    options: TerminalOptionValues & { readonly theme: ITheme },
  ) {
    this.terminal = new Terminal({
      allowProposedApi: true,
      scrollback: scrollbackLines,
      fontSize: 12.5,
      lineHeight: 1,
      fontFamily: getComputedStyle(document.documentElement).getPropertyValue('--mono') || 'monospace',
      minimumContrastRatio: 4.5,
      cursorBlink: false,
      rightClickSelectsWord: true,
      ...options,
      linkHandler: { activate: (_event, uri) => callbacks.onUrlClicked(uri) },
    });
    this.terminal.loadAddon(this.#fitAddon);
    this.terminal.loadAddon(this.search);
    this.terminal.loadAddon(new Unicode11Addon());
    this.terminal.unicode.activeVersion = '11';
    this.terminal.loadAddon(new WebLinksAddon((_event, uri) => callbacks.onUrlClicked(uri)));
    this.terminal.attachCustomKeyEventHandler((event) => {
      const wasHandledByPage = event.type === 'keydown' && callbacks.handleKey(event);
      // Returning true lets xterm process the key.
      return !wasHandledByPage;
    });
    this.terminal.onData((data) => (isUserInput(data) ? callbacks.onTyped(this, data) : this.sendInput(data)));
    this.terminal.onBinary((data) => this.#stream?.write(Uint8Array.from(data, (char) => char.charCodeAt(0))));
    this.terminal.onResize(({ cols, rows }) => this.#resize(cols, rows));
  }

  get state(): ShellSessionState {
    return this.#state;
  }
  get error(): WireError | null {
    return this.#error;
  }
  /** The title that the shell has set. */
  get title(): string {
    return this.#title;
  }
  /** Whether there has been output since the tab was last shown. */
  get hasUnseenOutput(): boolean {
    return this.#hasUnseenOutput;
  }
  get terminalId(): string | null {
    return this.#info?.terminalId ?? null;
  }

  /** Adds the terminal to the page. */
  mount(container: HTMLElement): void {
    // The dock is recreated when the user returns from another page, so move the existing terminal into the new one.
    const { element } = this.terminal;
    if (element?.isConnected === false) container.append(element);
    if (this.#isMounted) return;
    this.#isMounted = true;
    this.terminal.open(container);
    this.fit();
    if (this.#shouldFocusOnMount) this.terminal.focus();
    void this.connect();
  }

  /** Focuses the terminal, as soon as it is on the page. */
  focus(): void {
    this.#shouldFocusOnMount = !this.#isMounted;
    if (this.#isMounted) this.terminal.focus();
  }

  /** Records whether the terminal is visible. Output that arrives while it is hidden counts as unseen. */
  setVisible(isVisible: boolean): void {
    this.#isVisible = isVisible;
    if (isVisible) this.#hasUnseenOutput = false;
  }

  /** Adapts the terminal to the size of its element. */
  fit(): void {
    const size = this.#fitAddon.proposeDimensions();
    // A hidden or collapsed element has no usable size.
    if (size === undefined || !Number.isFinite(size.cols) || size.cols < 2 || size.rows < 1) return;
    this.terminal.resize(Math.min(1000, size.cols), Math.min(500, size.rows));
  }

  /** Opens the shell, or connects to the existing one with this key. */
  async connect(): Promise<void> {
    this.#state = 'opening';
    this.#error = null;
    const { cols, rows } = this.terminal;
    try {
      const { lab, node, key } = this;
      const info = await this.client.call('terminal.open', { lab, node, key, cols, rows });
      if (this.#isDisposed) return;
      this.#unsubscribeFromInfo();
      this.#unsubscribeFromInfo = this.client.subscribe(
        'terminal',
        { terminalId: info.terminalId },
        (updatedInfo) => this.#applyInfo(updatedInfo),
        (error) => this.#handleSubscriptionEnd(error),
      );
      this.#applyInfo(info);
    } catch (thrown) {
      if (this.#isDisposed) return;
      this.#error = toWireError(thrown);
      this.#state = 'failed';
      this.#dropCommands();
    }
  }

  /** Opens a new shell if the last one has exited, e.g. with its node, or could not be opened. */
  reopenIfEnded(): void {
    if (this.#state === 'closed' || this.#state === 'failed') void this.connect();
  }

  /**
   * Adopts the shell's state as the backend reports it, attaches to the shell's stream, and types what has waited for
   * it.
   */
  #applyInfo(info: TerminalInfo): void {
    this.#info = info;
    this.#title = info.title;
    this.#state = info.state;
    if (info.state !== 'closed' && this.#stream === null) this.#attach(info.terminalId);
    if (info.state === 'closed') return this.#dropCommands();
    if (info.state === 'open') this.#typeCommands();
    for (const text of this.#queuedInput.splice(0)) this.sendInput(text);
  }

  #typeCommands(): void {
    for (const { text, expiresAt, settle } of this.#pendingCommands.splice(0)) {
      // The timer of a hidden page, or of a computer that has slept, fires late.
      const isInTime = Date.now() < expiresAt;
      if (isInTime) this.sendInput(text);
      settle(isInTime ? null : dockWords.shell.openedLate);
    }
  }

  /** Gives up the commands that wait, with the shell's state as the reason. */
  #dropCommands(): void {
    const words = dockWords.shell;
    const reasons: Record<ShellSessionState, string> = {
      opening: words.stillOpening,
      waiting: words.notRunning(this.node),
      away: words.backendDisconnected,
      failed: this.#error?.message ?? words.openFailed,
      closed: words.closed,
      open: words.closed,
    };
    for (const { settle } of this.#pendingCommands.splice(0)) settle(reasons[this.#state]);
  }

  /**
   * Handles the end of the subscription: reopens the shell if a restarted backend does not know it, and otherwise marks
   * it closed.
   */
  #handleSubscriptionEnd(error: WireError | null): void {
    if (this.#isDisposed || this.#state === 'closed') return;
    const isUnknownToBackend = error?.code === 'input/unknown';
    if (isUnknownToBackend) void this.connect();
    else this.#state = 'closed';
  }

  /** Connects the terminal to the shell's stream. */
  #attach(terminalId: string): void {
    // The stream starts by replaying the whole screen, so clear the terminal first.
    this.terminal.reset();
    this.#hasReplayedScreen = false;
    this.#stream = this.client.stream(
      terminalId,
      (bytes) => this.#showOutput(bytes),
      (error) => {
        this.#stream = null;
        if (this.#isDisposed) return;
        const isBackendDisconnected = error?.code === 'door/closed';
        if (isBackendDisconnected) this.#state = 'away';
        else if (error === null) this.#state = 'closed';
      },
    );
  }

  #showOutput(bytes: Uint8Array): void {
    // The first chunk is the replayed screen, so it does not count as unseen output.
    if (!this.#isVisible && this.#hasReplayedScreen && !this.#hasUnseenOutput) this.#hasUnseenOutput = true;
    this.#hasReplayedScreen = true;
    const stream = this.#stream;
    this.terminal.write(bytes, () => stream?.ack(bytes.byteLength));
  }

  /** Sends text to the shell as if it were typed. While the shell is opening, the text is queued. */
  sendInput(text: string): void {
    if (this.#stream === null) {
      if (this.#state === 'opening') this.#queuedInput.push(text);
      return;
    }
    this.#stream.write(new TextEncoder().encode(text));
  }

  /**
   * Types a button's command as soon as the shell is open. Resolves with null once it is typed, or with a sentence that
   * says why it was not.
   */
  sendCommand(text: string): Promise<string | null> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#dropCommands(), commandTimeoutMs);
      const settle = (failure: string | null) => {
        clearTimeout(timer);
        resolve(failure);
      };
      this.#pendingCommands.push({ text, expiresAt: Date.now() + commandTimeoutMs, settle });
      if (this.#state === 'open' && this.#stream !== null) this.#typeCommands();
    });
  }

  #resize(cols: number, rows: number): void {
    const terminalId = this.terminalId;
    if (terminalId === null || this.#state === 'closed') return;
    // Ignore a failure: the shell may have exited in the meantime.
    this.client.call('terminal.resize', { terminalId, cols, rows }).catch(() => undefined);
  }

  /** Removes the terminal from the page. The shell keeps running in its node. */
  dispose(): void {
    this.#isDisposed = true;
    this.#dropCommands();
    this.#unsubscribeFromInfo();
    this.#stream?.detach();
    this.#stream = null;
    this.terminal.dispose();
  }
}
