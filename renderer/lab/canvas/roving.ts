import { keyOf } from '../../lib/keys.ts';
import { wayOf } from './canvas-keys.ts';

/** The one button of a group that Tab reaches: the selected one, or else the first. */
export function tabStop(keys: readonly string[], selected: string | null): string | undefined {
  return keys.find((key) => key === selected) ?? keys[0];
}

/**
 * Handles the keys of a button in a group: the arrows, Home and End select another one. In their order, so that none is
 * out of reach.
 */
export function rove(event: KeyboardEvent & { readonly currentTarget: HTMLButtonElement }): void {
  const key = keyOf('node', event);
  if (key !== 'neighbour' && key !== 'ends') return;
  const all = [...(event.currentTarget.closest('[role="group"]')?.querySelectorAll('button') ?? [])];
  const step = ['left', 'up'].includes(wayOf(event)) ? -1 : 1;
  const next = key === 'ends' ? all.at(event.key === 'Home' ? 0 : -1) : all[all.indexOf(event.currentTarget) + step];
  event.preventDefault();
  next?.focus();
  next?.click();
}
