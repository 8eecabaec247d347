import type { Snippet } from 'svelte';

/**
 * The props that the reports of drills, proofs and experiments share: two common sections, which each report places
 * among its own.
 */
export interface ReportProps {
  /** The section "The same test before", placed after the plot or table. */
  readonly earlierResults: Snippet;
  /** The collapsed list of the run's steps, placed last. */
  readonly steps: Snippet;
}
