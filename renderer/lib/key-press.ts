/**
 * Interprets key events independently of the keyboard layout. It relies on `key`, `code` and the modifier `AltGraph` of
 * the UI Events specification, and on Chromium's `platform_key_map_win.cc` for AltGr on Windows.
 */

/** The parts of a KeyboardEvent that say which keys were pressed. */
export type KeyPress = Pick<
  KeyboardEvent,
  'key' | 'code' | 'keyCode' | 'ctrlKey' | 'metaKey' | 'altKey' | 'shiftKey' | 'isComposing' | 'getModifierState'
>;

/** Whether the page is shown on a Mac. The backend may run on another system. */
export const isMac = (): boolean => navigator.platform.startsWith('Mac');

/** The `keyCode` of a key that an input method has consumed. */
const inputMethodKeyCode = 229;

/**
 * Whether a key belongs to an input method (IME), in which Enter, Esc and the arrows choose among candidates.
 * `isComposing` alone misses the first key of a composition, and in Safari also the last.
 */
export const isComposing = (event: KeyPress): boolean => event.isComposing || event.keyCode === inputMethodKeyCode;

/**
 * Whether a key event types a visible character or an accent (a dead key), also with AltGr or Option. A space, a named
 * key and a combination with Ctrl, Cmd or Alt do not count.
 */
export function isPrintableKey(event: KeyPress): boolean {
  const { key, ctrlKey, altKey, metaKey } = event;
  const isCharacter = key === 'Dead' || ([...key].length === 1 && key !== ' ');
  if (!isCharacter || metaKey) return false;
  if (!ctrlKey && !altKey) return true;
  // On a Mac, Option selects other characters. Elsewhere AltGr does, which Windows treats as Ctrl+Alt. If the layout
  // has no such character on a key, the event has the key's plain letter or digit.
  return altKey && ctrlKey !== isMac() && !/^[a-z\d]$/i.test(key);
}

/**
 * Returns a key event as a chord, such as `Ctrl+Shift+P`, `B`, `[` or `Shift+F6`, or null if it cannot be a shortcut.
 * The modifiers are in the order `Ctrl+`, `Cmd+`, `Alt+`, `Shift+`, and letters are in upper case. The modifiers that
 * the layout needs to type a character are left out, so AltGr+8 on a German keyboard is `[`.
 */
export function readChord(event: KeyPress): string | null {
  if (isComposing(event) || (event.metaKey && !isMac())) return null;
  const key = readShortcutKey(event);
  if (isPrintableKey(event)) return key;
  // Programs in a terminal need such combinations: Ctrl+] is Ctrl+AltGr+9 on a German keyboard.
  if (event.ctrlKey && event.getModifierState('AltGraph')) return null;
  const isShiftPartOfKey = /^[\d`]$/.test(event.key);
  return [
    event.ctrlKey ? 'Ctrl+' : '',
    event.metaKey ? 'Cmd+' : '',
    event.altKey ? 'Alt+' : '',
    event.shiftKey && !isShiftPartOfKey ? 'Shift+' : '',
    key,
  ].join('');
}

/**
 * Returns the key of an event's chord, without modifiers. This is the character that is printed on the key, wherever
 * the layout has put it. Where a layout cannot type the character of a shortcut directly, the key counts as the one at
 * the same position on a US keyboard.
 */
export function readShortcutKey(event: KeyPress): string {
  const { key, code } = event;
  // AltGr and Option type symbols such as µ and Ω on Latin layouts too.
  if (event.altKey || event.getModifierState('AltGraph')) return key;
  if (/^[a-z\d]$/i.test(key)) return key.toUpperCase();
  if (event.ctrlKey || event.metaKey) {
    // French keyboards need Shift for digits, and on most European ones the backquote is a dead key.
    if (code === 'Backquote') return '`';
    if (code.startsWith('Digit')) return code.slice('Digit'.length);
  }
  const isNonLatinLetter = /^(?!\p{Script=Latin})[\p{Letter}\p{Mark}]$/u.test(key);
  if (!isNonLatinLetter) return key;
  if (code.startsWith('Key')) return code.slice('Key'.length);
  return { BracketLeft: '[', BracketRight: ']' }[code] ?? key;
}
