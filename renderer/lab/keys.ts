import { tick } from 'svelte';
import { keyOf, takesKeys } from '../lib/keys.ts';
import type { DockState } from './dock/dock-state.svelte.ts';
import type { LabState } from './lab-state.svelte.ts';
import { stepEvent } from './recorder/marks.ts';

/** What the keys can do apart from changing the state of the screen. */
export interface KeyDoors {
  openBreak(): void;
  addNode(): void;
}

/** The keyboard shortcuts of the lab's screen. */
export class LabKeys {
  constructor(
    private readonly lab: LabState,
    private readonly dock: DockState,
    private readonly doors: KeyDoors,
  ) {}

  /** Handles a key in a terminal. Returns whether it is the page's, so that the shell does not get it. */
  takes(event: KeyboardEvent): boolean {
    if (keyOf('page', event) === 'palette') return true;
    const session = this.#focused();
    switch (keyOf('terminal', event)) {
      case 'copy': {
        const text = session?.terminal.getSelection() ?? '';
        // The browser tells the user if this is not allowed.
        if (text !== '') void navigator.clipboard.writeText(text).catch(() => undefined);
        break;
      }
      case 'paste':
        // The browser pastes, and xterm turns that into a bracketed paste.
        return true;
      case 'find':
        this.dock.finding = session?.key ?? null;
        break;
      case 'leave':
        document.getElementById(`tab-${this.dock.tabs.left}`)?.focus();
        break;
      case null:
        return this.#takesDockKey(event);
    }
    event.preventDefault();
    return true;
  }

  /** Handles keys outside of terminals. */
  onkeydown(event: KeyboardEvent): void {
    if (event.defaultPrevented || this.#takesDockKey(event) || takesKeys(event.target)) return;
    if (this.#does(event)) event.preventDefault();
  }

  #does(event: KeyboardEvent): boolean {
    const { lab, doors } = this;
    switch (keyOf('lab', event)) {
      case 'break':
        doors.openBreak();
        return true;
      case 'addNode':
        if (lab.recipe?.canResize !== true || lab.live?.runId !== null) return false;
        doors.addNode();
        return true;
      case 'logical':
        if (lab.canvas !== 'cluster') return false;
        lab.toggleLayer('logical');
        return true;
      case 'event': {
        const to = stepEvent(lab.events, lab.past.cursor, event.key === '[' ? -1 : 1);
        if (to === null) lab.past.live();
        else lab.past.go(to, true);
        return true;
      }
      case 'back':
        if (lab.past.cursor === null) return lab.deselect();
        lab.past.live();
        return true;
      case 'undoMove': // The canvas handles it.
      case null:
        return false;
    }
  }

  #takesDockKey(event: KeyboardEvent): boolean {
    const { lab, dock } = this;
    let focused = this.#focused()?.key ?? dock.tabs.left;
    switch (keyOf('dock', event)) {
      case 'toggle':
        lab.resize({ dockShown: !lab.sizes.dockShown });
        break;
      case 'maximise':
        lab.maximiseDock(!lab.isDockMaximised);
        break;
      case 'tab': {
        const id = dock.showNth(Number(event.code.slice('Digit'.length)));
        if (id === null) return false;
        lab.resize({ dockShown: true });
        focused = id;
        break;
      }
      case null:
        return false;
    }
    if (lab.sizes.dockShown) void tick().then(() => dock.sessions.get(focused)?.focus());
    event.preventDefault();
    event.stopPropagation();
    return true;
  }

  #focused() {
    return [...this.dock.sessions.values()].find(({ terminal }) => terminal.element?.contains(document.activeElement));
  }
}
