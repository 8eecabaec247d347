import type { LucideIcon } from '@lucide/svelte';
import type { ReplicaKind } from '../../shared/model/database.ts';

/** All role glyphs, one for each state of a replica. */
export type GlyphKind = ReplicaKind;

/** Verdict and step marks: check, triangle, octagon, arc, dot, square. */
export type MarkKind = 'ok' | 'warn' | 'danger' | 'run' | 'todo' | 'stopped';

/** An item of a menu. `separator` draws a line above it. */
export interface MenuItem {
  readonly id: string;
  /** Ends with "…" if a question follows. */
  readonly title: string;
  /** Second line: what happens, or why it is not possible. */
  readonly note?: string;
  /** The commands it runs, as a user would type them. */
  readonly lines?: readonly string[];
  readonly icon?: LucideIcon;
  /** Keyboard shortcut, e.g. `B`. */
  readonly keys?: string;
  readonly danger?: boolean;
  readonly disabled?: boolean;
  readonly separator?: boolean;
  /** Set for a switch: whether it is on. The menu stays open. */
  readonly checked?: boolean;
  run(): void;
}

/** An item that opens another menu. */
export interface SubMenu {
  readonly id: string;
  readonly title: string;
  readonly icon?: LucideIcon;
  readonly separator?: boolean;
  readonly items: readonly MenuEntry[];
}

export type MenuEntry = MenuItem | SubMenu;

/** The text above the items of a menu. */
export interface MenuHead {
  readonly title: string;
  /** Sentences without a full stop at the end. */
  readonly lines: readonly string[];
}
