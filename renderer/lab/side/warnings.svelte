<script lang="ts">
  import type { Warning } from '../../../shared/model/lab.ts';
  import Mark from '../../parts/mark.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import Quote from './quote.svelte';

  interface Props {
    warnings: readonly Warning[];
  }
  let { warnings }: Props = $props();

  const lab = getLab();
  /** There are no actions for a past view. */
  const advice = $derived(lab.past.shown === null);
</script>

{#each warnings as warning, index (`${warning.code} ${warning.node ?? ''} ${warning.database ?? ''} ${String(index)}`)}
  <div class="warning" role="note">
    <Mark kind="warn" />
    <div class="words">
      <b><RichText {advice} text={warning.message} /></b>
      {#if warning.quote !== undefined}<Quote quote={warning.quote} />{/if}
      {#if warning.fix}<span><RichText {advice} text={warning.fix} /></span>{/if}
    </div>
  </div>
{/each}

<style>
  .warning {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 8px;
    padding: 8px 16px;
    background: var(--warn-soft);
    border-bottom: 1px solid var(--warn-line);
    font-size: 12px;
    line-height: 18px;
  }
  .warning :global(.mark) {
    margin-top: 1px;
  }
  span {
    display: block;
    color: var(--ink-2);
  }
  .words {
    overflow-wrap: anywhere;
  }
</style>
