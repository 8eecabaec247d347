<script lang="ts">
  import type { WithChangedTimers } from '../../shared/model/timer.ts';
  import { describeChangedTimers } from '../../shared/text/timer-text.ts';
  import RichText from '../parts/rich-text.svelte';

  /** The timers in the report of a trial that differ from the product's defaults. Empty if there are none. */
  interface Props {
    report: WithChangedTimers;
  }
  let { report }: Props = $props();

  const texts = $derived(describeChangedTimers(report));
</script>

{#if texts.length > 0}
  <ul class="sub t12">
    {#each texts as text, index (index)}<li><RichText {text} /></li>{/each}
  </ul>
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
    line-height: 18px;
    overflow-wrap: anywhere;
  }
</style>
