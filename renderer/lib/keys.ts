import { isMac, readChord, type KeyPress } from './key-press.ts';

/**
 * All keyboard shortcuts, by the scope in which they work. Event handlers call {@link findShortcut}. The help, the
 * menus and the palette show {@link formatShortcut}.
 *
 * Chords are written as {@link readChord} returns them. On a Mac, `Ctrl+` is shown as Cmd, and both keys work.
 */
export const keyTable = {
  page: {
    palette: { chords: ['Ctrl+Shift+P'] },
    keys: { chords: ['?'] },
    manual: { chords: ['F1'] },
    region: { chords: ['F6', 'Shift+F6'] },
  },
  lab: {
    break: { chords: ['B'] },
    addNode: { chords: ['A'] },
    logical: { chords: ['L'] },
    event: { chords: ['[', ']'] },
    back: { chords: ['Escape'] },
    undoMove: { chords: ['Ctrl+Z'] },
  },
  node: {
    neighbour: { chords: ['ArrowLeft', 'ArrowRight', 'ArrowUp', 'ArrowDown'] },
    ends: { chords: ['Home', 'End'] },
    shell: { chords: ['Enter'] },
    select: { chords: [' '] },
    menu: { chords: ['Shift+F10'], hiddenChords: ['ContextMenu'] },
    zoom: { chords: ['+', '-'], hiddenChords: ['='] },
    fit: { chords: ['0'] },
    pan: { chords: ['Shift+ArrowLeft', 'Shift+ArrowRight', 'Shift+ArrowUp', 'Shift+ArrowDown'] },
  },
  recorder: {
    event: { chords: ['ArrowLeft', 'ArrowRight'] },
    live: { chords: ['End'], hiddenChords: ['Escape'] },
  },
  dock: {
    // macOS uses Cmd+` to switch between windows.
    toggle: { chords: ['Ctrl+`'], macChords: ['Cmd+J'] },
    maximise: { chords: ['Ctrl+Shift+Enter'] },
    tab: { chords: [1, 2, 3, 4, 5, 6, 7, 8, 9].map((digit) => `Ctrl+${digit}`), isRange: true },
  },
  terminal: {
    copy: { chords: ['Ctrl+Shift+C'], macChords: ['Cmd+C'] },
    paste: { chords: ['Ctrl+Shift+V'], macChords: ['Cmd+V'] },
    find: { chords: ['Ctrl+Shift+F'], macChords: ['Cmd+F'] },
    leave: { chords: ['Ctrl+Shift+ArrowUp'] },
  },
  search: {
    match: { chords: ['Enter', 'Shift+Enter'], hiddenChords: ['Cmd+G', 'Cmd+Shift+G'] },
    close: { chords: ['Escape'] },
  },
  tab: {
    neighbour: { chords: ['ArrowLeft', 'ArrowRight'] },
    ends: { chords: ['Home', 'End'] },
    enter: { chords: ['Enter'], hiddenChords: [' ', 'ArrowDown'] },
    move: { chords: ['Alt+ArrowLeft', 'Alt+ArrowRight'] },
    // The key that a Mac calls Delete is reported as Backspace.
    close: { chords: ['Delete'], macChords: ['Backspace'] },
  },
  splitter: {
    move: { chords: ['ArrowLeft', 'ArrowRight', 'ArrowUp', 'ArrowDown'] },
    reset: { chords: ['Enter'] },
  },
} as const satisfies Record<string, Record<string, Binding>>;

interface Binding {
  readonly chords: readonly string[];
  /** Chords that work too, but are not shown. */
  readonly hiddenChords?: readonly string[];
  /** The chords to show on a Mac, where it has another convention. The other chords work there too. */
  readonly macChords?: readonly string[];
  /** Whether only the first and the last chord are shown. */
  readonly isRange?: boolean;
}

/** A part of the window that has its own shortcuts. */
export type KeyScope = keyof typeof keyTable;
/** The name of a shortcut in a scope. */
export type ShortcutName<S extends KeyScope> = keyof (typeof keyTable)[S] & string;

function getBindings(scope: KeyScope): Readonly<Record<string, Binding>> {
  return keyTable[scope];
}

/** Returns the chords that are shown for a binding on this system. */
function listShownChords({ chords, macChords }: Binding): readonly string[] {
  return isMac() ? (macChords ?? chords.map(replaceCtrlWithCmd)) : chords;
}

/** Returns all chords that trigger a binding on this system. */
function listWorkingChords({ chords, hiddenChords = [], macChords = [] }: Binding): readonly string[] {
  const common = [...chords, ...hiddenChords];
  return isMac() ? [...macChords, ...common, ...common.map(replaceCtrlWithCmd)] : common;
}

const replaceCtrlWithCmd = (chord: string): string => chord.replace('Ctrl+', 'Cmd+');

/** Returns the name of the scope's shortcut that a key event matches, or null if there is none. */
export function findShortcut<S extends KeyScope>(scope: S, event: KeyPress): ShortcutName<S> | null {
  const chord = readChord(event);
  if (chord === null) return null;
  for (const [name, binding] of Object.entries(getBindings(scope)))
    if (listWorkingChords(binding).includes(chord)) return name as ShortcutName<S>;
  return null;
}

/** Formats a shortcut for display on this system, e.g. `Cmd+Shift+P`, `F6, Shift+F6`, `Shift+← → ↑ ↓`, `Ctrl+1…9`. */
export function formatShortcut<S extends KeyScope>(scope: S, name: ShortcutName<S>): string {
  const binding = getBindings(scope)[name] ?? { chords: [] };
  const chords = listShownChords(binding)
    .map(parseChord)
    .map(({ modifiers, key }) => ({ modifiers: isMac() ? modifiers.replace('Alt+', 'Option+') : modifiers, key }));
  const keyNames = chords.map(({ key }) => keyDisplayNames[key] ?? key);
  // A range, arrows and single characters share the modifiers of the first chord, which are shown once.
  const sharedModifiers = chords[0]?.modifiers ?? '';
  if (binding.isRange === true) return `${sharedModifiers}${keyNames[0]}…${keyNames.at(-1)}`;
  if (keyNames.every((keyName) => keyName.length === 1)) return `${sharedModifiers}${keyNames.join(' ')}`;
  return chords.map(({ modifiers }, index) => `${modifiers}${keyNames[index]}`).join(', ');
}

/**
 * Returns the attributes that announce a control's shortcut: a tooltip such as `Hide the dock (Cmd+J)`, and
 * `aria-keyshortcuts` with the modifier names of WAI-ARIA 1.2.
 */
export function getShortcutAttributes<S extends KeyScope>(
  title: string,
  scope: S,
  name: ShortcutName<S>,
): { readonly title: string; readonly 'aria-keyshortcuts': string } {
  const chords = listShownChords(getBindings(scope)[name] ?? { chords: [] });
  return {
    title: `${title} (${formatShortcut(scope, name)})`,
    'aria-keyshortcuts': chords.map((chord) => chord.replace('Ctrl+', 'Control+').replace('Cmd+', 'Meta+')).join(' '),
  };
}

/**
 * Whether the element handles plain keys itself (a field, dialog, menu or terminal), so that they must not act as
 * shortcuts.
 */
export function handlesPlainKeys(target: EventTarget | null): boolean {
  const selector = 'input, textarea, select, [role="dialog"], [role="menu"], .xterm';
  return target instanceof Element && target.closest(selector) !== null;
}

/** Splits a chord into its modifiers and its key, e.g. `Ctrl+Shift+` and `P`. */
function parseChord(chord: string): { readonly modifiers: string; readonly key: string } {
  const held = /^(?:(?:Ctrl|Cmd|Alt|Shift)\+)*/.exec(chord)?.[0] ?? '';
  return { modifiers: held, key: chord.slice(held.length) };
}

const keyDisplayNames: Readonly<Record<string, string>> = {
  ArrowLeft: '←',
  ArrowRight: '→',
  ArrowUp: '↑',
  ArrowDown: '↓',
  Backspace: 'Delete',
  Escape: 'Esc',
  ' ': 'Space',
};
