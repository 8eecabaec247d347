import type { Snippet } from 'svelte';

/** What the report of every kind places between its own parts. */
export interface ReportProps {
  /** "The same test before", after the plot or table. */
  readonly before: Snippet;
  /** The last of the folded details. */
  readonly steps: Snippet;
}
