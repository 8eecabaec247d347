<script lang="ts">
  import { formatObservationAge } from '../words.ts';
  import { getLab } from '../lab-state.svelte.ts';

  /** How long ago a value in the side panel was observed. It is highlighted if the observation is overdue. */
  interface Props {
    /** When the value was observed, by the backend's clock, or null if never. */
    at: number | null;
    /** Adds a separator before the age, for use at the end of a line. */
    dot?: boolean;
    /**
     * The age in milliseconds above which the value is overdue: twice the poll interval of its source, which is 3 s for
     * replicas.
     */
    late?: number;
  }
  let { at, dot = false, late = 6_000 }: Props = $props();

  const lab = getLab();
  // Show no age in a past view. A recorded view is reused while only ages change, so the exact age at a past time is
  // unknown.
  const ageText = $derived(at === null || lab.past.shownTime !== null ? '' : formatObservationAge(at, lab.now));
  const isLate = $derived(at !== null && lab.now - at > late);
</script>

{#if ageText}<span class="age" class:late={isLate}>{dot ? ' · ' : ''}{ageText}</span>{/if}

<style>
  .late {
    color: var(--warn);
  }
</style>
