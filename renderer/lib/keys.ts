/**
 * All keyboard shortcuts, by the scope in which they work. Event handlers call {@link findShortcut}. The help, the
 * menus and the palette show {@link formatShortcut}.
 *
 * A chord consists of modifiers (`Ctrl+`, `Cmd+`, `Alt+`, `Shift+`) and the `key` of a KeyboardEvent. Where the
 * position on the keyboard matters, it has the event's `code` instead of its `key`. `Ctrl+` also matches Cmd.
 */
export const keyTable = {
  page: {
    palette: { chords: ['Ctrl+Shift+KeyP'] },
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
    toggle: { chords: ['Ctrl+Backquote'] },
    maximise: { chords: ['Ctrl+Shift+Enter'] },
    tab: { chords: [1, 2, 3, 4, 5, 6, 7, 8, 9].map((digit) => `Ctrl+Digit${digit}`), label: 'Ctrl+1…9' },
  },
  terminal: {
    copy: { chords: ['Ctrl+Shift+KeyC'] },
    paste: { chords: ['Ctrl+Shift+KeyV'], hiddenChords: ['Cmd+KeyV'] },
    find: { chords: ['Ctrl+Shift+KeyF'] },
    leave: { chords: ['Ctrl+Shift+ArrowUp'] },
  },
  search: {
    match: { chords: ['Enter', 'Shift+Enter'] },
    close: { chords: ['Escape'] },
  },
  tab: {
    neighbour: { chords: ['ArrowLeft', 'ArrowRight'] },
    ends: { chords: ['Home', 'End'] },
    enter: { chords: ['Enter'], hiddenChords: [' ', 'ArrowDown'] },
    move: { chords: ['Alt+ArrowLeft', 'Alt+ArrowRight'] },
    close: { chords: ['Delete'] },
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
  /** A label to show instead of a long list of chords. */
  readonly label?: string;
}

/** A part of the window that has its own shortcuts. */
export type KeyScope = keyof typeof keyTable;
/** The name of a shortcut in a scope. */
export type ShortcutName<S extends KeyScope> = keyof (typeof keyTable)[S] & string;
type KeyPress = Pick<KeyboardEvent, 'key' | 'code' | 'ctrlKey' | 'metaKey' | 'altKey' | 'shiftKey'>;

const getBindings = (scope: KeyScope): Readonly<Record<string, Binding>> => keyTable[scope];

/** Returns the name of the scope's shortcut that a key event matches, or null if there is none. */
export function findShortcut<S extends KeyScope>(scope: S, event: KeyPress): ShortcutName<S> | null {
  for (const [name, { chords, hiddenChords = [] }] of Object.entries(getBindings(scope)))
    if ([...chords, ...hiddenChords].some((chord) => matchesChord(chord, event))) return name as ShortcutName<S>;
  return null;
}

/** Formats a shortcut for display, e.g. `Ctrl+Shift+P`, `F6, Shift+F6`, `Shift+← → ↑ ↓`. */
export function formatShortcut<S extends KeyScope>(scope: S, name: ShortcutName<S>): string {
  const { chords = [], label } = getBindings(scope)[name] ?? {};
  if (label !== undefined) return label;
  const parsedChords = chords.map(parseChord);
  // Arrows and single characters share the modifiers of the first chord, which are shown once.
  if (parsedChords.every(({ key }) => key.startsWith('Arrow') || key.length === 1))
    return `${parsedChords[0]?.modifiers ?? ''}${parsedChords.map(({ key }) => getKeyDisplayName(key)).join(' ')}`;
  return parsedChords.map(({ modifiers, key }) => `${modifiers}${getKeyDisplayName(key)}`).join(', ');
}

/**
 * Whether the element handles plain keys itself (a field, dialog, menu or terminal), so that they must not act as
 * shortcuts.
 */
export function handlesPlainKeys(target: EventTarget | null): boolean {
  const selector = 'input, textarea, select, [role="dialog"], [role="menu"], .xterm';
  return target instanceof Element && target.closest(selector) !== null;
}

/** Whether a key event has the chord's key and modifiers. */
function matchesChord(chord: string, event: KeyPress): boolean {
  const { modifiers, key } = parseChord(chord);
  if (event.code !== key && event.key.toLowerCase() !== key.toLowerCase()) return false;
  // Shift is ignored for a plain character, because the keyboard layout decides which characters need it.
  const isPlainCharacter = modifiers === '' && key.length === 1;
  // `Cmd+` needs the Cmd key. `Ctrl+` accepts either Ctrl or Cmd, and any other chord allows neither.
  const matchesCtrlOrCmd = modifiers.includes('Cmd')
    ? event.metaKey
    : (event.ctrlKey || event.metaKey) === modifiers.includes('Ctrl');
  return (
    matchesCtrlOrCmd &&
    event.altKey === modifiers.includes('Alt') &&
    (isPlainCharacter || event.shiftKey === modifiers.includes('Shift'))
  );
}

/** Splits a chord into its modifiers and its key, e.g. `Ctrl+Shift+` and `KeyP`. */
function parseChord(chord: string): { readonly modifiers: string; readonly key: string } {
  const held = /^(?:(?:Ctrl|Cmd|Alt|Shift)\+)*/.exec(chord)?.[0] ?? '';
  return { modifiers: held, key: chord.slice(held.length) };
}

const keyDisplayNames: Readonly<Record<string, string>> = {
  ArrowLeft: '←',
  ArrowRight: '→',
  ArrowUp: '↑',
  ArrowDown: '↓',
  Backquote: '`',
  Escape: 'Esc',
  ' ': 'Space',
};
const getKeyDisplayName = (key: string): string => keyDisplayNames[key] ?? key.replace(/^Key/, '');
