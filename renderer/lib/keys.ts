/**
 * All keyboard shortcuts, by where they work. Handlers ask {@link keyOf}, and the list of `?`, menus and the palette
 * show {@link keyLabel}.
 *
 * A chord is `Ctrl+` (also Cmd), `Cmd+`, `Alt+` and `Shift+`, then the `key` of a KeyboardEvent, or its `code` where
 * the place on the keyboard counts. The ones after `also` work too, but are not listed.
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
    menu: { chords: ['Shift+F10'], also: ['ContextMenu'] },
    zoom: { chords: ['+', '-'], also: ['='] },
    fit: { chords: ['0'] },
    pan: { chords: ['Shift+ArrowLeft', 'Shift+ArrowRight', 'Shift+ArrowUp', 'Shift+ArrowDown'] },
  },
  recorder: {
    event: { chords: ['ArrowLeft', 'ArrowRight'] },
    live: { chords: ['End'], also: ['Escape'] },
  },
  dock: {
    toggle: { chords: ['Ctrl+Backquote'] },
    maximise: { chords: ['Ctrl+Shift+Enter'] },
    tab: { chords: [1, 2, 3, 4, 5, 6, 7, 8, 9].map((digit) => `Ctrl+Digit${digit}`), label: 'Ctrl+1…9' },
  },
  terminal: {
    copy: { chords: ['Ctrl+Shift+KeyC'] },
    paste: { chords: ['Ctrl+Shift+KeyV'], also: ['Cmd+KeyV'] },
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
    enter: { chords: ['Enter'], also: [' ', 'ArrowDown'] },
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
  readonly also?: readonly string[];
  /** In place of a long list of chords. */
  readonly label?: string;
}

export type KeyScope = keyof typeof keyTable;
export type KeyName<S extends KeyScope> = keyof (typeof keyTable)[S] & string;
type Pressed = Pick<KeyboardEvent, 'key' | 'code' | 'ctrlKey' | 'metaKey' | 'altKey' | 'shiftKey'>;

const bindingsOf = (scope: KeyScope): Readonly<Record<string, Binding>> => keyTable[scope];

/** The shortcut of a scope that was pressed. Null if it is none. */
export function keyOf<S extends KeyScope>(scope: S, event: Pressed): KeyName<S> | null {
  for (const [name, { chords, also = [] }] of Object.entries(bindingsOf(scope)))
    if ([...chords, ...also].some((chord) => isPressed(chord, event))) return name as KeyName<S>;
  return null;
}

/** E.g. `Ctrl+Shift+P`, `F6, Shift+F6`, `Shift+← → ↑ ↓`. */
export function keyLabel<S extends KeyScope>(scope: S, name: KeyName<S>): string {
  const { chords = [], label } = bindingsOf(scope)[name] ?? {};
  if (label !== undefined) return label;
  const parts = chords.map(partsOf);
  if (parts.every(({ key }) => key.startsWith('Arrow') || key.length === 1))
    return `${parts[0]?.held ?? ''}${parts.map(({ key }) => nameOf(key)).join(' ')}`;
  return parts.map(({ held, key }) => `${held}${nameOf(key)}`).join(', ');
}

/** Whether single keys belong to the element, and so are no shortcuts. */
export function takesKeys(target: EventTarget | null): boolean {
  const own = 'input, textarea, select, [role="dialog"], [role="menu"], .xterm';
  return target instanceof Element && target.closest(own) !== null;
}

function isPressed(chord: string, event: Pressed): boolean {
  const { held, key } = partsOf(chord);
  if (event.code !== key && event.key.toLowerCase() !== key.toLowerCase()) return false;
  // Which characters need Shift depends on the keyboard.
  const isCharacter = held === '' && key.length === 1;
  const command = held.includes('Cmd') ? event.metaKey : (event.ctrlKey || event.metaKey) === held.includes('Ctrl');
  return command && event.altKey === held.includes('Alt') && (isCharacter || event.shiftKey === held.includes('Shift'));
}

function partsOf(chord: string): { readonly held: string; readonly key: string } {
  const held = /^(?:(?:Ctrl|Cmd|Alt|Shift)\+)*/.exec(chord)?.[0] ?? '';
  return { held, key: chord.slice(held.length) };
}

const names: Readonly<Record<string, string>> = {
  ArrowLeft: '←',
  ArrowRight: '→',
  ArrowUp: '↑',
  ArrowDown: '↓',
  Backquote: '`',
  Escape: 'Esc',
  ' ': 'Space',
};
const nameOf = (key: string): string => names[key] ?? key.replace(/^Key/, '');
