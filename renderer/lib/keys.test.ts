import { afterEach, describe, expect, test, vi } from 'vitest';
import { isPrintableKey, readChord, type KeyPress } from './key-press.ts';
import { formatShortcut, findShortcut, getShortcutAttributes, keyTable, type KeyScope } from './keys.ts';

const platforms = { Linux: 'Linux x86_64', Windows: 'Win32', Mac: 'MacIntel' };
type System = keyof typeof platforms;
const useSystem = (system: System) => vi.stubGlobal('navigator', { platform: platforms[system] });
afterEach(() => vi.unstubAllGlobals());

/** Builds an event from its modifiers and `code`, such as `AltGr+Digit8`, and its `key`. */
function press(physicalKeys: string, key: string): KeyPress {
  const parts = physicalKeys.split('+');
  return {
    key,
    code: parts.at(-1) ?? '',
    keyCode: 0,
    isComposing: false,
    ctrlKey: parts.includes('Ctrl'),
    metaKey: parts.includes('Meta'),
    altKey: parts.includes('Alt'),
    shiftKey: parts.includes('Shift'),
    getModifierState: (modifier) => modifier === 'AltGraph' && parts.includes('AltGr'),
  };
}

const scopes = Object.keys(keyTable) as KeyScope[];
const listMatches = (event: KeyPress): string[] =>
  scopes.flatMap((scope) => [findShortcut(scope, event) ?? []].flat().map((name) => `${scope}.${name}`));

type Row = readonly [physicalKeys: string, key: string, shortcut: string | null];

/** The positions of the characters are those of xkeyboard-config 2.35. */
const layouts: Record<string, readonly Row[]> = {
  US: [
    ['KeyB', 'b', 'lab.break'],
    ['Shift+KeyB', 'B', 'lab.break'],
    ['Ctrl+KeyB', 'b', null],
    ['Ctrl+KeyC', 'c', null],
    ['Ctrl+KeyV', 'v', null],
    ['Ctrl+KeyF', 'f', null],
    ['Ctrl+Alt+KeyB', 'b', null],
    ['Ctrl+BracketLeft', '[', null],
    ['Ctrl+Shift+KeyZ', 'Z', null],
    ['Ctrl+Shift+Digit2', '@', null],
    ['Ctrl+Shift+Backquote', '~', null],
    ['Ctrl+Numpad2', '2', 'dock.tab'],
    ['Shift+Digit0', ')', null],
    ['Shift+ArrowUp', 'ArrowUp', 'node.pan'],
    ['Alt+ArrowLeft', 'ArrowLeft', 'tab.move'],
  ],
  German: [
    ['Shift+Minus', '?', 'page.keys'],
    ['BracketLeft', 'ü', null],
    ['BracketRight', '+', 'node.zoom'],
    ['Ctrl+KeyY', 'z', 'lab.undoMove'],
    ['Ctrl+KeyZ', 'y', null],
    ['Ctrl+Backquote', 'Dead', 'dock.toggle'],
    ['Backquote', 'Dead', null],
    ['Ctrl+AltGr+Digit9', ']', null],
  ],
  French: [
    ['Shift+KeyM', '?', 'page.keys'],
    ['KeyQ', 'a', 'lab.addNode'],
    ['KeyA', 'q', null],
    ['Digit6', '-', 'node.zoom'],
    ['Shift+Digit0', '0', 'node.fit'],
    ['Ctrl+Digit1', '&', 'dock.tab'],
    ['Ctrl+Shift+Digit1', '1', 'dock.tab'],
    ['Ctrl+Backquote', '²', 'dock.toggle'],
    ['BracketLeft', 'Dead', null],
  ],
  Swiss: [
    ['Shift+Digit1', '+', 'node.zoom'],
    ['Ctrl+Shift+Digit1', '+', null],
    ['Ctrl+Backquote', '§', 'dock.toggle'],
  ],
  Swedish: [
    ['Minus', '+', 'node.zoom'],
    ['BracketLeft', 'å', null],
    ['BracketRight', 'Dead', null],
  ],
  'Turkish Q': [
    ['BracketLeft', 'ğ', null],
    ['Ctrl+Backquote', '"', 'dock.toggle'],
  ],
  'Turkish F': [
    ['Comma', 'b', 'lab.break'],
    ['KeyB', 'ç', null],
    ['Ctrl+Shift+KeyV', 'C', 'terminal.copy'],
    ['Ctrl+Shift+KeyC', 'V', 'terminal.paste'],
  ],
  Dvorak: [
    ['Ctrl+Shift+KeyR', 'P', 'page.palette'],
    ['Ctrl+Shift+KeyP', 'L', null],
    ['Ctrl+Shift+KeyI', 'C', 'terminal.copy'],
    ['Ctrl+KeyZ', ';', null],
    ['Minus', '[', 'lab.event'],
    ['BracketLeft', '/', null],
  ],
  Russian: [
    ['KeyB', 'и', 'lab.break'],
    ['BracketLeft', 'х', 'lab.event'],
    ['Shift+Digit7', '?', 'page.keys'],
    ['Ctrl+KeyZ', 'я', 'lab.undoMove'],
    ['Ctrl+Shift+KeyP', 'З', 'page.palette'],
    ['Ctrl+Backquote', 'ё', 'dock.toggle'],
  ],
  Greek: [
    ['KeyL', 'λ', 'lab.logical'],
    ['Ctrl+Shift+KeyC', 'Ψ', 'terminal.copy'],
  ],
};

describe.each(['Linux', 'Windows', 'Mac'] as const)('on %s', (system) => {
  test.each(Object.entries(layouts))('the shortcuts work on the layout %s', (_layout, rows) => {
    useSystem(system);
    for (const [physicalKeys, key, shortcut] of rows)
      expect(listMatches(press(physicalKeys, key)), physicalKeys).toEqual(shortcut === null ? [] : [shortcut]);
  });

  test('no chord has two meanings in one place', () => {
    useSystem(system);
    const listLabels = (scope: KeyScope) =>
      Object.keys(keyTable[scope]).flatMap((name) =>
        getShortcutAttributes('', scope, name as never)['aria-keyshortcuts'].split(/(?<=.) /),
      );
    for (const scope of scopes) {
      const all = [...new Set([scope, 'page', 'dock'] as const)].flatMap(listLabels);
      expect(all, scope).toEqual([...new Set(all)]);
    }
  });
});

/** The ways in which browsers report the key that selects a third character. */
const thirdLevelModifiers = [
  ['Linux', 'AltGr'],
  ['Windows', 'AltGr'],
  ['Windows', 'Ctrl+Alt'],
  ['Windows', 'Ctrl+Alt+AltGr'],
  ['Mac', 'Alt'],
  ['Mac', 'Alt+AltGr'],
] as const;

test.each(thirdLevelModifiers)('on %s, %s types characters', (system, modifiers) => {
  useSystem(system);
  // German, Swedish and Turkish; French; Swiss; German and French on a Mac.
  for (const [keys, bracket] of [
    ['Digit8', '['],
    ['Digit9', ']'],
    ['Digit5', '['],
    ['Minus', ']'],
    ['BracketLeft', '['],
    ['Digit6', ']'],
    ['Shift+Digit5', '['],
  ] as const) {
    const event = press(`${modifiers}+${keys}`, bracket);
    expect([readChord(event), listMatches(event)], keys).toEqual([bracket, ['lab.event']]);
  }
  for (const [keys, character] of [
    ['Digit2', '@'],
    ['Digit7', '{'],
    ['Digit2', 'Dead'],
    ['Backquote', '<'],
    ['KeyA', 'ą'],
    ['KeyZ', 'Ω'],
    ['KeyL', 'λ'],
    ['Shift+KeyP', '∏'],
  ] as const) {
    const event = press(`${modifiers}+${keys}`, character);
    expect([isPrintableKey(event), listMatches(event)], character).toEqual([true, []]);
  }
});

test('the keys of an input method are not shortcuts', () => {
  useSystem('Mac');
  for (const key of ['Enter', 'Escape', 'ArrowDown']) {
    expect(listMatches(press(key, key))).not.toEqual([]);
    expect(listMatches({ ...press(key, key), isComposing: true })).toEqual([]);
    expect(listMatches({ ...press(key, key), keyCode: 229 })).toEqual([]);
  }
});

test('Cmd works on a Mac, but the Windows key does not replace it elsewhere', () => {
  const rows: readonly Row[] = [
    // With Cmd, a Mac reports the letter in lower case in spite of Shift.
    ['Meta+Shift+KeyP', 'p', 'page.palette'],
    ['Meta+KeyZ', 'z', 'lab.undoMove'],
    ['Meta+KeyJ', 'j', 'dock.toggle'],
    ['Meta+Digit2', 'é', 'dock.tab'],
    ['Meta+Shift+Enter', 'Enter', 'dock.maximise'],
    ['Meta+KeyC', 'c', 'terminal.copy'],
    ['Meta+KeyV', 'м', 'terminal.paste'],
    ['Meta+KeyF', 'f', 'terminal.find'],
    ['Meta+Shift+KeyG', 'g', 'search.match'],
    ['Backspace', 'Backspace', 'tab.close'],
    // Full screen.
    ['Ctrl+Meta+KeyF', 'f', null],
  ];
  for (const [physicalKeys, key, shortcut] of rows) {
    useSystem('Mac');
    expect(listMatches(press(physicalKeys, key)), physicalKeys).toEqual(shortcut === null ? [] : [shortcut]);
    useSystem('Windows');
    expect(listMatches(press(physicalKeys, key)), physicalKeys).toEqual([]);
  }
});

test.each([
  ['Linux', ['Ctrl+Shift+P', 'Ctrl+`', 'Ctrl+1…9', 'Ctrl+Shift+C', 'Alt+← →', 'Delete', 'F6, Shift+F6']],
  ['Mac', ['Cmd+Shift+P', 'Cmd+J', 'Cmd+1…9', 'Cmd+C', 'Option+← →', 'Delete', 'F6, Shift+F6']],
] as const)('on %s, labels are written as on the keys', (system, labels) => {
  useSystem(system);
  expect([
    formatShortcut('page', 'palette'),
    formatShortcut('dock', 'toggle'),
    formatShortcut('dock', 'tab'),
    formatShortcut('terminal', 'copy'),
    formatShortcut('tab', 'move'),
    formatShortcut('tab', 'close'),
    formatShortcut('page', 'region'),
  ]).toEqual(labels);
});
