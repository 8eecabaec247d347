import { expect, test } from 'vitest';
import { formatShortcut, findShortcut, keyTable, type KeyScope } from './keys.ts';

const press = (key: string, held: Partial<KeyboardEvent> = {}) => ({
  key,
  code: '',
  ctrlKey: false,
  metaKey: false,
  altKey: false,
  shiftKey: false,
  ...held,
});

test('a character counts with and without Shift, and never with Ctrl', () => {
  expect(findShortcut('page', press('?', { shiftKey: true }))).toBe('keys');
  expect(findShortcut('lab', press('b'))).toBe('break');
  expect(findShortcut('lab', press('b', { ctrlKey: true }))).toBeNull();
  expect(findShortcut('node', press('+', { shiftKey: true }))).toBe('zoom');
});

test('Cmd works for Ctrl, but Ctrl+C and Ctrl+V stay with the shell', () => {
  expect(findShortcut('page', press('З', { code: 'KeyP', metaKey: true, shiftKey: true }))).toBe('palette');
  expect(findShortcut('terminal', press('v', { code: 'KeyV', metaKey: true }))).toBe('paste');
  expect(findShortcut('terminal', press('v', { code: 'KeyV', ctrlKey: true }))).toBeNull();
  expect(findShortcut('terminal', press('c', { code: 'KeyC', ctrlKey: true }))).toBeNull();
  expect(findShortcut('node', press('ArrowUp', { shiftKey: true }))).toBe('pan');
});

test('no chord has two meanings in one place', () => {
  const chordsOf = (scope: KeyScope) => Object.values(keyTable[scope]).flatMap(({ chords }) => chords);
  for (const scope of Object.keys(keyTable) as KeyScope[]) {
    const all = [...new Set([scope, 'page', 'dock'] as const)].flatMap(chordsOf);
    expect(all, scope).toEqual([...new Set(all)]);
  }
});

test('labels are written as on the keys', () => {
  const labels = [
    formatShortcut('page', 'palette'),
    formatShortcut('page', 'region'),
    formatShortcut('node', 'pan'),
    formatShortcut('dock', 'toggle'),
  ];
  expect(labels).toEqual(['Ctrl+Shift+P', 'F6, Shift+F6', 'Shift+← → ↑ ↓', 'Ctrl+`']);
});
