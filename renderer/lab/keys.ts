import { tick } from 'svelte';
import { findShortcut, handlesPlainKeys } from '../lib/keys.ts';
import type { DockState } from './dock/dock-state.svelte.ts';
import type { LabState } from './lab-state.svelte.ts';
import { findAdjacentEventTime } from './recorder/marks.ts';

/** The callbacks for shortcuts that do more than change the screen's state. */
export interface LabKeyCallbacks {
  openBreak(): void;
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
   * Handles a key pressed in a terminal. Returns true if it is one of the page's shortcuts, which must not reach the
   * shell.
   */
  handleTerminalKey(event: KeyboardEvent): boolean {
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
        break;
      case 'leave':
        // Moves the focus out of the terminal, to the tab that the dock's left half shows.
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
        callbacks.openBreak();
        return true;
      case 'addNode':
        // A node can only be added while no run is changing the lab.
        if (lab.recipe?.canResize !== true || lab.liveView?.runId !== null) return false;
        callbacks.addNode();
        return true;
      case 'logical':
        if (lab.canvas !== 'cluster') return false;
        lab.toggleLayer('logical');
        return true;
      case 'event': {
        // Steps through the flight recorder's events. Without an event to go to, returns to the live view.
        const eventTime = findAdjacentEventTime(lab.events, lab.past.cursor, event.key === '[' ? -1 : 1);
        if (eventTime === null) lab.past.returnToLive();
        else lab.past.seek(eventTime, true);
        return true;
      }
      case 'back':
        // `past.cursor` is the moment that the flight recorder shows, and null in the live view.
        if (lab.past.cursor === null) return lab.deselect();
        lab.past.returnToLive();
        return true;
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
        lab.resize({ dockShown: !lab.sizes.dockShown });
        break;
      case 'maximise':
        lab.maximiseDock(!lab.isDockMaximised);
        break;
      case 'tab': {
        // `event.code` is e.g. `Digit3` for the third tab.
        const id = dock.showNth(Number(event.code.slice('Digit'.length)));
        if (id === null) return false;
        lab.resize({ dockShown: true });
        tabToFocus = id;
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
