import { expect, test } from 'vitest';
import { keyLabel, keyOf, keyTable, type KeyScope } from './keys.ts';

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
  expect(keyOf('page', press('?', { shiftKey: true }))).toBe('keys');
  expect(keyOf('lab', press('b'))).toBe('break');
  expect(keyOf('lab', press('b', { ctrlKey: true }))).toBeNull();
  expect(keyOf('node', press('+', { shiftKey: true }))).toBe('zoom');
});

test('Cmd works for Ctrl, but Ctrl+C and Ctrl+V stay with the shell', () => {
  expect(keyOf('page', press('З', { code: 'KeyP', metaKey: true, shiftKey: true }))).toBe('palette');
  expect(keyOf('terminal', press('v', { code: 'KeyV', metaKey: true }))).toBe('paste');
  expect(keyOf('terminal', press('v', { code: 'KeyV', ctrlKey: true }))).toBeNull();
  expect(keyOf('terminal', press('c', { code: 'KeyC', ctrlKey: true }))).toBeNull();
  expect(keyOf('node', press('ArrowUp', { shiftKey: true }))).toBe('pan');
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
    keyLabel('page', 'palette'),
    keyLabel('page', 'region'),
    keyLabel('node', 'pan'),
    keyLabel('dock', 'toggle'),
  ];
  expect(labels).toEqual(['Ctrl+Shift+P', 'F6, Shift+F6', 'Shift+← → ↑ ↓', 'Ctrl+`']);
});
