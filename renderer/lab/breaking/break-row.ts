import type { LucideIcon } from '@lucide/svelte';
import type { MenuItem } from '../../parts/kinds.ts';
import type { FaultOutlook } from './outlook.ts';

/** A row of the Break menu. It either injects a fault (`run`) or opens a submenu (`items`). */
export type BreakRow = {
  readonly id: string;
  readonly title: string;
  readonly icon: LucideIcon;
  /**
   * The short forecast beside the fault: a status mark and a text. For a row that leads to further choices, only a text
   * that lists them.
   */
  readonly outlook: Pick<FaultOutlook, 'text'> & Partial<FaultOutlook>;
  /** Returns what the fault does and its consequences, as sentences without a full stop. */
  listDetails(): readonly string[];
  /** Set if the lab lacks a setting that the fault needs. The outlook and the details then name that setting. */
  readonly isDisabled?: true;
} & ({ run(): void } | { readonly items: readonly MenuItem[] });

/** The two groups of the Break menu: the faults of a node or zone, and those of its links. */
export interface BreakRows {
  readonly node: readonly BreakRow[];
  readonly links: readonly BreakRow[];
}
