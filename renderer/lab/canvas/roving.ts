import { findShortcut } from '../../lib/keys.ts';
import { getArrowDirection } from './canvas-keys.ts';

/**
 * Returns the key of the only button in a group that Tab reaches (a roving tabindex): the selected one, or else the
 * first.
 */
export function getTabStopKey(keys: readonly string[], selectedKey: string | null): string | undefined {
  return keys.find((key) => key === selectedKey) ?? keys[0];
}

/**
 * The keydown handler for a button in such a group: the arrow keys, Home and End focus and click another button. The
 * arrows follow DOM order instead of position, so that every button is reachable.
 */
export function handleRovingKey(event: KeyboardEvent & { readonly currentTarget: HTMLButtonElement }): void {
  const shortcut = findShortcut('node', event);
  const isArrowKey = shortcut === 'neighbour';
  const isHomeOrEnd = shortcut === 'ends';
  if (!isArrowKey && !isHomeOrEnd) return;
  const buttons = [...(event.currentTarget.closest('[role="group"]')?.querySelectorAll('button') ?? [])];
  const step = ['left', 'up'].includes(getArrowDirection(event)) ? -1 : 1;
  const targetButton = isHomeOrEnd
    ? buttons.at(event.key === 'Home' ? 0 : -1)
    : buttons[buttons.indexOf(event.currentTarget) + step];
  event.preventDefault();
  targetButton?.focus();
  targetButton?.click();
}
