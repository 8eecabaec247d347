import type { LucideIcon } from '@lucide/svelte';
import type { ReplicaKind } from '../../shared/model/replica.ts';

/** The kinds of role glyph (`glyph.svelte`), one for each state of a replica. */
export type GlyphKind = ReplicaKind;

/** The kinds of status mark (`mark.svelte`) for headlines and steps. */
export type MarkKind =
  | 'ok' // A check.
  | 'next' // An arrow.
  | 'warn' // A triangle.
  | 'danger' // An octagon.
  | 'run' // An arc.
  | 'todo' // A dot.
  | 'stopped'; // A square.

/** An item of a menu. */
export interface MenuItem {
  readonly id: string;
  /** The title. It ends with "…" if a dialog follows. */
  readonly title: string;
  /** A second line that says what happens, or why the item is disabled. */
  readonly note?: string;
  /** The commands that the item runs, as a user would type them. */
  readonly commandLines?: readonly string[];
  readonly icon?: LucideIcon;
  /** The keyboard shortcut, e.g. `B`. */
  readonly shortcut?: string;
  readonly danger?: boolean;
  readonly disabled?: boolean;
  readonly hasSeparatorAbove?: boolean;
  /** Set for an item that is a toggle: whether it is on. Toggling it leaves the menu open. */
  readonly checked?: boolean;
  run(): void;
}

/** An item that opens another menu. */
export interface SubMenu {
  readonly id: string;
  readonly title: string;
  readonly icon?: LucideIcon;
  readonly hasSeparatorAbove?: boolean;
  readonly items: readonly MenuEntry[];
}

/** An entry of a menu: an item or a submenu. */
export type MenuEntry = MenuItem | SubMenu;

/** The text above the items of a menu. */
export interface MenuHead {
  readonly title: string;
  /** They have no full stop at the end. */
  readonly sentences: readonly string[];
}
