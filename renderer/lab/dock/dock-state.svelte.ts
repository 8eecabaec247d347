import { SvelteMap } from 'svelte/reactivity';
import type { BackendClient } from '../../../shared/rpc/client.ts';
import { openLink } from '../../lib/open-link.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { CaptureState } from '../capture/capture-state.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { writeStored, readStored } from '../stored.ts';
import { buildTerminalTheme } from './colours.ts';
import { ShellSession } from './session.svelte.ts';
import {
  addShell,
  closeShell,
  moveShell,
  defaultDockTabs,
  showTab,
  sortShells,
  listTabIds,
  tabsSchema,
  toggleSplit,
  applyOptionalTabs,
  type DockTabs,
} from './tabs.ts';
import type { TerminalOptionValues, TerminalOptions } from './terminal-options.svelte.ts';
import { dockWords } from './words.ts';

/**
 * The state of a lab's dock, the panel at the bottom of the screen: its tabs, its shell sessions, and whether typing is
 * broadcast to all shells. A shell is a terminal on a node, identified by a random key, which is also the id of its
 * tab.
 *
 * The dock shows the tab `left`, and while it is split, also the tab `right`.
 */
export class DockState {
  #storedTabs = $state.raw<DockTabs>(defaultDockTabs);
  #isBroadcasting = $state(false);
  /** The key of the shell whose search bar is open, or null. */
  searchedShellKey = $state<string | null>(null);
  /** The stored tabs, plus Trace in the Network view, and Capture while there is one. */
  readonly tabs: DockTabs;
  readonly sessions = new SvelteMap<string, ShellSession>();
  private readonly client: BackendClient;
  private readonly labName: string;

  constructor(
    private readonly app: Shell,
    private readonly labState: Pick<LabState, 'client' | 'name' | 'canvasMode' | 'sizes' | 'isDockMaximised'>,
    captures: Pick<CaptureState, 'capture'>,
    private readonly storage: Storage,
    readonly options: TerminalOptions,
    private readonly handleKey: (event: KeyboardEvent) => boolean,
  ) {
    const { client, name } = labState;
    const hasTrace = $derived(labState.canvasMode === 'network');
    const hasCapture = $derived(captures.capture !== null);
    this.tabs = $derived(applyOptionalTabs(this.#storedTabs, { trace: hasTrace, capture: hasCapture }));
    this.client = client;
    this.labName = name;
    this.#storedTabs = readStored(storage, name, 'dock', tabsSchema) ?? defaultDockTabs;
    for (const { key, node } of this.#storedTabs.shells) this.#createSession(key, node);
  }

  get isBroadcasting(): boolean {
    return this.#isBroadcasting;
  }

  /** Whether the dock needs little height, because it shows only its tab bar or the flight recorder. */
  get isCompact(): boolean {
    const { left, right } = this.tabs;
    const showsOnlyRecorder = left === 'recorder' && right === null && !this.#isBroadcasting;
    const isCollapsed = !this.labState.sizes.dockShown;
    return isCollapsed || (showsOnlyRecorder && !this.labState.isDockMaximised);
  }

  #storeTabs(tabs: DockTabs): void {
    this.#storedTabs = tabs;
    writeStored(this.storage, this.labName, 'dock', tabs);
  }

  #createSession(key: string, node: string): ShellSession {
    const session = new ShellSession(
      this.client,
      this.labName,
      node,
      key,
      {
        onTyped: (sourceSession, data) => this.#forwardInput(sourceSession, data),
        onUrlClicked: (uri) => void openLink(this.app, uri),
        handleKey: this.handleKey,
      },
      { ...this.options.values, theme: this.#buildTheme() },
    );
    this.sessions.set(key, session);
    return session;
  }

  #buildTheme() {
    return buildTerminalTheme(this.app.theme.shown, getComputedStyle(document.documentElement));
  }

  /** Applies the page's theme to all terminals. Call it when the theme has changed. */
  applyTheme(): void {
    const theme = this.#buildTheme();
    for (const session of this.sessions.values()) session.terminal.options.theme = theme;
  }

  /** Toggles a terminal option in all terminals, including those that are opened later. */
  toggleOption(option: keyof TerminalOptionValues): void {
    this.options.toggle(option);
    for (const session of this.sessions.values()) session.terminal.options[option] = this.options.values[option];
  }

  #forwardInput(sourceSession: ShellSession, data: string): void {
    const targets = this.#isBroadcasting ? this.sessions.values() : [sourceSession];
    for (const session of targets) session.sendInput(data);
  }

  /**
   * Shows and focuses the first shell on a node, or a new one if there is none. A tab whose shell has ended gets a new
   * one.
   * @param excludedKeys the shells that must not be reused
   */
  openShell(node: string, excludedKeys: readonly string[] = []): ShellSession {
    const existing = this.#storedTabs.shells.find((shell) => shell.node === node && !excludedKeys.includes(shell.key));
    if (existing === undefined) return this.openNewShell(node);
    this.selectTab(existing.key);
    const session = this.sessions.get(existing.key) ?? this.#createSession(existing.key, node);
    session.reopenIfEnded();
    session.focus();
    return session;
  }

  /** Lists the keys of a node's shells in which a program runs, such as psql. One that cannot be asked may be busy. */
  async listBusyShells(node: string): Promise<readonly string[]> {
    const keys = this.#storedTabs.shells.filter((shell) => shell.node === node).map(({ key }) => key);
    const commands = await Promise.all(keys.map((key) => this.#findRunningCommand(key).catch(() => '')));
    return keys.filter((_, index) => commands[index] !== null);
  }

  async #findRunningCommand(key: string): Promise<string | null> {
    const session = this.sessions.get(key);
    const terminalId = session?.state === 'open' || session?.state === 'waiting' ? session.terminalId : null;
    if (terminalId === null) return null;
    const result = await this.client.call('terminal.busy', { terminalId });
    return result.busy ? result.command : null;
  }

  /** Opens another shell on a node. */
  openNewShell(node: string): ShellSession {
    const key = crypto.randomUUID();
    const session = this.#createSession(key, node);
    this.#storeTabs(addShell(this.#storedTabs, key, node));
    return session;
  }

  #addShellInBackground(node: string): void {
    const key = crypto.randomUUID();
    this.#createSession(key, node);
    const inBackground = true;
    this.#storeTabs(addShell(this.#storedTabs, key, node, inBackground));
  }

  selectTab(id: string): void {
    // Showing another kind of tab hides the terminals, so stop broadcasting to them.
    const isShellTab = this.sessions.has(id);
    if (!isShellTab) this.#isBroadcasting = false;
    this.#storeTabs(showTab(this.#storedTabs, id));
  }
  /** Shows the tab at a position, counted from 1. Returns its id, or null if there is no such tab. */
  showTabAt(position: number): string | null {
    const id = listTabIds(this.tabs)[position - 1] ?? null;
    if (id !== null) this.selectTab(id);
    return id;
  }
  /**
   * Splits or unsplits the dock. If it shows its only shell, a second one is opened beside it, on the next running
   * node.
   */
  toggleSplit(runningNodes: readonly string[]): void {
    const [firstShell, ...otherShells] = this.#storedTabs.shells;
    const isSplit = this.#storedTabs.right !== null;
    if (!isSplit && firstShell?.key === this.#storedTabs.left && otherShells.length === 0) {
      const nextNode = runningNodes[(runningNodes.indexOf(firstShell.node) + 1) % runningNodes.length];
      this.#addShellInBackground(nextNode ?? firstShell.node);
    }
    this.#storeTabs(toggleSplit(this.#storedTabs));
  }
  moveShell(key: string, direction: -1 | 1): void {
    this.#storeTabs(moveShell(this.#storedTabs, key, direction));
  }

  /** Closes a shell, after confirmation if a command is running in it. */
  async closeShell(key: string): Promise<void> {
    const words = dockWords.closeBusyShellDialog;
    const session = this.sessions.get(key);
    const terminalId = session?.terminalId ?? null;
    if (session !== undefined && terminalId !== null && (session.state === 'open' || session.state === 'waiting')) {
      const command = await this.#findRunningCommand(key).catch(() => null);
      if (command !== null) {
        const isConfirmed = await this.app.questions.confirm({
          title: words.title(session.node),
          lead: words.lead,
          affectedObjects: [[words.command, command]],
          cancelTitle: dockWords.cancel,
          confirmTitle: words.confirm,
          isDangerous: true,
        });
        if (!isConfirmed) return;
      }
      void this.client.call('terminal.close', { terminalId }).catch(() => undefined);
    }
    this.#storeTabs(closeShell(this.#storedTabs, key));
    this.sessions.delete(key);
    session?.dispose();
    if (this.sessions.size === 0) this.#isBroadcasting = false;
  }

  /**
   * Starts or stops broadcasting typed input to all terminals. Starting opens a shell on each of `runningNodes` that
   * has none.
   */
  toggleBroadcast(runningNodes: readonly string[]): void {
    this.#isBroadcasting = !this.#isBroadcasting;
    if (!this.#isBroadcasting) return;
    for (const node of runningNodes)
      if (!this.#storedTabs.shells.some((shell) => shell.node === node)) this.#addShellInBackground(node);
    this.#storeTabs(sortShells(this.#storedTabs));
    // Focus a shell, so that the next keys do not trigger the lab's shortcuts.
    const { left, shells } = this.#storedTabs;
    const key = this.sessions.has(left) ? left : shells[0]?.key;
    if (key === undefined) return;
    this.selectTab(key);
    this.sessions.get(key)?.focus();
  }

  /** Removes the terminals from the page. The shells keep running in their nodes. */
  dispose(): void {
    for (const session of this.sessions.values()) session.dispose();
    this.sessions.clear();
  }
}
