import { SvelteMap } from 'svelte/reactivity';
import type { Client } from '../../../shared/rpc/client.ts';
import { openLink } from '../../lib/open-link.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { CaptureState } from '../capture/capture-state.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { keepStored, readStored } from '../stored.ts';
import { terminalTheme } from './colours.ts';
import { Session } from './session.svelte.ts';
import {
  addShell,
  closeShell,
  moveShell,
  noTabs,
  showTab,
  sortShells,
  tabIds,
  tabsSchema,
  toggleSplit,
  withOptional,
  type Tabs,
} from './tabs.ts';
import type { TerminalChoices, TerminalOptions } from './terminal-options.svelte.ts';
import { dockWords } from './words.ts';

/** The dock of one lab: its tabs and shells, and whether the user types in all shells at once. */
export class DockState {
  #tabs = $state.raw<Tabs>(noTabs);
  #broadcast = $state(false);
  /** Key of the shell with the search bar. */
  finding = $state<string | null>(null);
  readonly tabs: Tabs;
  readonly sessions = new SvelteMap<string, Session>();
  private readonly client: Client;
  /** Name of the lab. */
  private readonly lab: string;

  constructor(
    private readonly shell: Shell,
    private readonly screen: Pick<LabState, 'client' | 'name' | 'recipe' | 'sizes' | 'isDockMaximised'>,
    captures: Pick<CaptureState, 'capture'>,
    private readonly storage: Storage,
    readonly options: TerminalOptions,
    private readonly onKey: (event: KeyboardEvent) => boolean,
  ) {
    const { client, name } = screen;
    const hasTrace = $derived(screen.recipe?.hasNetwork === true);
    const hasCapture = $derived(captures.capture !== null);
    this.tabs = $derived(withOptional(this.#tabs, { trace: hasTrace, capture: hasCapture }));
    this.client = client;
    this.lab = name;
    this.#tabs = readStored(storage, name, 'dock', tabsSchema) ?? noTabs;
    for (const { key, node } of this.#tabs.shells) this.#session(key, node);
  }

  get broadcast(): boolean {
    return this.#broadcast;
  }

  /** Whether it shows only its tabs, or the recorder. Anything else needs room to work. */
  get isLow(): boolean {
    const { left, right } = this.tabs;
    const isRecorder = left === 'recorder' && right === null && !this.#broadcast;
    return !this.screen.sizes.dockShown || (isRecorder && !this.screen.isDockMaximised);
  }

  #keep(tabs: Tabs): void {
    this.#tabs = tabs;
    keepStored(this.storage, this.lab, 'dock', tabs);
  }

  #session(key: string, node: string): Session {
    const session = new Session(
      this.client,
      this.lab,
      node,
      key,
      {
        onTyped: (from, data) => this.#typed(from, data),
        onLink: (uri) => void openLink(this.shell, uri),
        onKey: this.onKey,
      },
      { ...this.options.chosen, theme: this.#theme() },
    );
    this.sessions.set(key, session);
    return session;
  }

  #theme() {
    return terminalTheme(this.shell.theme.shown, getComputedStyle(document.documentElement));
  }

  /** Call it when the page's theme has changed. */
  recolour(): void {
    const theme = this.#theme();
    for (const session of this.sessions.values()) session.terminal.options.theme = theme;
  }

  /** Switches something on or off in all terminals, also in those that are opened later. */
  toggleOption(option: keyof TerminalChoices): void {
    this.options.toggle(option);
    for (const session of this.sessions.values()) session.terminal.options[option] = this.options.chosen[option];
  }

  #typed(from: Session, data: string): void {
    const all = this.#broadcast ? this.sessions.values() : [from];
    for (const session of all) session.write(data);
  }

  /**
   * Shows the first shell on a node, or a new one if there is none, and gives it the focus.
   * @param except keys of shells
   */
  openShell(node: string, except: readonly string[] = []): Session {
    const there = this.#tabs.shells.find((shell) => shell.node === node && !except.includes(shell.key));
    if (there === undefined) return this.newShell(node);
    this.show(there.key);
    const session = this.sessions.get(there.key) ?? this.#session(there.key, node);
    session.focus();
    return session;
  }

  /** Opens another shell on a node. */
  newShell(node: string): Session {
    const key = crypto.randomUUID();
    const session = this.#session(key, node);
    this.#keep(addShell(this.#tabs, key, node));
    return session;
  }

  #addQuietly(node: string): void {
    const key = crypto.randomUUID();
    this.#session(key, node);
    this.#keep(addShell(this.#tabs, key, node, true));
  }

  show(id: string): void {
    // Nobody types in terminals that are hidden.
    if (!this.sessions.has(id)) this.#broadcast = false;
    this.#keep(showTab(this.#tabs, id));
  }
  /** Shows the n-th tab, counted from 1. Returns its id. */
  showNth(n: number): string | null {
    const id = tabIds(this.tabs)[n - 1] ?? null;
    if (id !== null) this.show(id);
    return id;
  }
  /** Splits or unsplits the dock. A single shell gets a second one beside it. @param nodes those that are running */
  split(nodes: readonly string[]): void {
    const [only, ...others] = this.#tabs.shells;
    if (this.#tabs.right === null && only?.key === this.#tabs.left && others.length === 0)
      this.#addQuietly(nodes[(nodes.indexOf(only.node) + 1) % nodes.length] ?? only.node);
    this.#keep(toggleSplit(this.#tabs));
  }
  move(key: string, by: -1 | 1): void {
    this.#keep(moveShell(this.#tabs, key, by));
  }

  /** Closes a shell. Asks first if a command is running in it. */
  async close(key: string): Promise<void> {
    const words = dockWords.closeBusy;
    const session = this.sessions.get(key);
    const terminalId = session?.terminalId ?? null;
    if (session !== undefined && terminalId !== null && (session.state === 'open' || session.state === 'waiting')) {
      // If this is unknown, only a shell is lost.
      const { busy, command } = await this.client
        .call('terminal.busy', { terminalId })
        .catch(() => ({ busy: false, command: '' }));
      const agreed =
        !busy ||
        (await this.shell.questions.ask({
          title: words.title(session.node),
          lead: words.lead,
          facts: [[words.command, command]],
          keep: dockWords.cancel,
          go: words.go,
          danger: true,
        }));
      if (!agreed) return;
      void this.client.call('terminal.close', { terminalId }).catch(() => undefined);
    }
    this.#keep(closeShell(this.#tabs, key));
    this.sessions.delete(key);
    session?.dispose();
    if (this.sessions.size === 0) this.#broadcast = false;
  }

  /** Starts or stops typing in all terminals. Opens one on each of these nodes that has none. */
  toggleBroadcast(nodes: readonly string[]): void {
    this.#broadcast = !this.#broadcast;
    if (!this.#broadcast) return;
    for (const node of nodes) if (!this.#tabs.shells.some((shell) => shell.node === node)) this.#addQuietly(node);
    this.#keep(sortShells(this.#tabs));
    // The next keys are meant for the shells, not for shortcuts of the lab.
    const { left, shells } = this.#tabs;
    const key = this.sessions.has(left) ? left : shells[0]?.key;
    if (key === undefined) return;
    this.show(key);
    this.sessions.get(key)?.focus();
  }

  /** Removes the terminals from the page. The shells keep running in their nodes. */
  dispose(): void {
    for (const session of this.sessions.values()) session.dispose();
    this.sessions.clear();
  }
}
