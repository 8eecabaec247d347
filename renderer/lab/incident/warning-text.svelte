<script lang="ts">
  import type { Warning } from '../../../shared/model/warning.ts';
  import RichText from '../../parts/rich-text.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import Quote from './quote.svelte';

  /** One warning in the incident card: its message, the product's quote, and the advice on how to fix it. */
  interface Props {
    warning: Warning;
    /** The commands of the repairs that already have a button in the card. */
    commandsWithButton: readonly string[];
    showsFix?: boolean;
  }
  let { warning, commandsWithButton, showsFix = true }: Props = $props();

  const lab = getLab();
  /** Commands in the text can only be run in the live view. */
  const isLive = $derived(lab.pastViews.shownTime === null);
</script>

<div class="warning" role="note">
  <p><RichText isAdvice={isLive} {commandsWithButton} text={warning.message} /></p>
  {#if warning.quote !== undefined}<Quote quote={warning.quote} />{/if}
  {#if showsFix && warning.fix}<p class="sub fix">
      <RichText isAdvice={isLive} {commandsWithButton} text={warning.fix} />
    </p>{/if}
</div>

<style>
  .warning {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    overflow-wrap: anywhere;
  }
  .fix {
    font-size: 12px;
    line-height: 18px;
  }
</style>
