<script lang="ts">
  import { formatObservationAge } from '../words.ts';
  import { getLab } from '../lab-state.svelte.ts';

  /** How long ago a value in the side panel was observed. It is highlighted if the observation is overdue. */
  interface Props {
    /** By the backend's clock. Null if the value was never observed. */
    observedAt: number | null;
    /** For use at the end of a line. */
    hasLeadingSeparator?: boolean;
    /**
     * Should be twice the poll interval of the value's source. The default suits replicas, which are polled every 3 s.
     */
    overdueAfterMs?: number;
  }
  let { observedAt, hasLeadingSeparator = false, overdueAfterMs = 6_000 }: Props = $props();

  const lab = getLab();
  // Show no age in a past view: the flight recorder stores no new view when only observation times change, so the exact
  // age is unknown.
  const ageText = $derived(
    observedAt === null || lab.pastViews.shownTime !== null ? '' : formatObservationAge(observedAt, lab.shownTime),
  );
  const isOverdue = $derived(observedAt !== null && lab.shownTime - observedAt > overdueAfterMs);
</script>

{#if ageText}<span class="age" class:late={isOverdue}>{hasLeadingSeparator ? ' · ' : ''}{ageText}</span>{/if}

<style>
  .late {
    color: var(--warn);
  }
</style>
