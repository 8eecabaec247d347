import { tick } from 'svelte';
import { isMac, readShortcutKey } from '../lib/key-press.ts';
import { findShortcut, handlesPlainKeys } from '../lib/keys.ts';
import type { DockState } from './dock/dock-state.svelte.ts';
import type { LabState } from './lab-state.svelte.ts';
import { findAdjacentEventTime } from './recorder/marks.ts';

/** The callbacks for shortcuts that do more than change the screen's state. */
export interface LabKeyCallbacks {
  openBreakMenu(): void;
  addNode(): void;
}

/**
 * The keyboard shortcuts of the lab's screen, of its dock (the tabbed panel at the bottom) and of the terminals in the
 * dock.
 */
export class LabKeys {
  constructor(
    private readonly lab: LabState,
    private readonly dock: DockState,
    private readonly callbacks: LabKeyCallbacks,
  ) {}

  /**
   * Handles a key pressed in a terminal. Returns true if it is one of the app's shortcuts, which must not reach the
   * terminal's program.
   */
  handleTerminalKey(event: KeyboardEvent): boolean {
    // A Mac has Cmd for shortcuts, so its programs get all control characters, such as Ctrl+3 to Ctrl+8.
    if (isMac() && event.ctrlKey && !event.shiftKey) return false;
    if (findShortcut('page', event) === 'palette') return true;
    const session = this.#findFocusedSession();
    switch (findShortcut('terminal', event)) {
      case 'copy': {
        const text = session?.terminal.getSelection() ?? '';
        // Ignore a rejection: the browser itself tells the user if clipboard access is denied.
        if (text !== '') void navigator.clipboard.writeText(text).catch(() => undefined);
        break;
      }
      case 'paste':
        // The browser pastes, and xterm turns that into a bracketed paste.
        return true;
      case 'find':
        this.dock.searchedShellKey = session?.key ?? null;
        // A search bar that is already open must get the focus too, or the search text would go to the shell.
        document.getElementById(`panel-${session?.key}`)?.querySelector<HTMLElement>('[role="search"] input')?.focus();
        break;
      case 'leave':
        // Move the focus out of the terminal, to the active tab of the dock's left half.
        document.getElementById(`tab-${this.dock.tabs.left}`)?.focus();
        break;
      case null:
        return this.#handleDockKey(event);
    }
    event.preventDefault();
    return true;
  }

  /** Handles keys outside of terminals. */
  onkeydown(event: KeyboardEvent): void {
    if (event.defaultPrevented || this.#handleDockKey(event) || handlesPlainKeys(event.target)) return;
    if (this.#handleLabKey(event)) event.preventDefault();
  }

  /** Runs the lab shortcut for this key, and returns whether it was handled. */
  #handleLabKey(event: KeyboardEvent): boolean {
    const { lab, callbacks } = this;
    switch (findShortcut('lab', event)) {
      case 'break':
        callbacks.openBreakMenu();
        return true;
      case 'addNode': {
        const isIdle = lab.liveView?.runId === null;
        if (lab.recipe?.canResize !== true || !isIdle) return false;
        callbacks.addNode();
        return true;
      }
      case 'logical':
        if (lab.canvasMode !== 'cluster') return false;
        lab.toggleLayer('logical');
        return true;
      case 'event': {
        // Steps through the flight recorder's events. Without an event to go to, returns to the live view.
        const direction = readShortcutKey(event) === '[' ? -1 : 1;
        const eventTime = findAdjacentEventTime(lab.events, lab.pastViews.cursor, direction);
        if (eventTime === null) lab.pastViews.returnToLive();
        else lab.pastViews.seek(eventTime, /* is the time of an event */ true);
        return true;
      }
      case 'back': {
        const isLive = lab.pastViews.cursor === null;
        if (isLive) return lab.deselect();
        lab.pastViews.returnToLive();
        return true;
      }
      case 'undoMove': // The canvas handles it.
      case null:
        return false;
    }
  }

  /** Runs the dock shortcut for this key, and returns whether it was handled. */
  #handleDockKey(event: KeyboardEvent): boolean {
    const { lab, dock } = this;
    let tabToFocus = this.#findFocusedSession()?.key ?? dock.tabs.left;
    switch (findShortcut('dock', event)) {
      case 'toggle':
        lab.updateLayout({ dockShown: !lab.sizes.dockShown });
        break;
      case 'maximise':
        lab.maximiseDock(!lab.isDockMaximised);
        break;
      case 'tab': {
        const tabId = dock.showTabAt(Number(readShortcutKey(event)));
        if (tabId === null) return false;
        lab.updateLayout({ dockShown: true });
        tabToFocus = tabId;
        break;
      }
      case null:
        return false;
    }
    if (lab.sizes.dockShown) void tick().then(() => dock.sessions.get(tabToFocus)?.focus());
    event.preventDefault();
    event.stopPropagation();
    return true;
  }

  #findFocusedSession() {
    return [...this.dock.sessions.values()].find(({ terminal }) => terminal.element?.contains(document.activeElement));
  }
}
