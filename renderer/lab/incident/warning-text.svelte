<script lang="ts">
  import { omitRepeatedLabels } from '../../../shared/incident/warning-text.ts';
  import type { Warning } from '../../../shared/model/warning.ts';
  import { describeRepetition } from '../../../shared/text/evidence.ts';
  import { formatRemedyTitle } from '../../../shared/text/remedy-title.ts';
  import { parseRemedyCommand } from '../../../shared/verdict/remedy.ts';
  import RichText from '../../parts/rich-text.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { getQuoteKind } from './quote-text.ts';
  import Quote from './quote.svelte';

  /** One warning in the incident card: its message, the advice on how to fix it, and the product's quote. */
  interface Props {
    warning: Warning;
    /** The commands of the repairs that already have a button in the card. */
    commandsWithButton: readonly string[];
  }
  let { warning, commandsWithButton }: Props = $props();

  const lab = getLab();
  /** Commands in the text can only be run in the live view. */
  const isLive = $derived(lab.pastViews.shownTime === null);
  const { message, fix, quote } = $derived(warning);
  const quotedLine = $derived(
    lab.view?.evidence
      ?.find(({ node }) => node === quote?.node)
      ?.newLogLines.find(({ text }) => getQuoteKind(text) === getQuoteKind(quote?.text ?? '')),
  );

  function findLabel(command: string): string | null {
    const remedy = parseRemedyCommand(command)?.remedy;
    return remedy === undefined ? null : formatRemedyTitle(remedy, lab.recipe?.actions ?? []);
  }
</script>

<div class="warning" role="note">
  {#if message}<p><RichText isAdvice={isLive} {commandsWithButton} text={message} /></p>{/if}
  {#if fix}<p>
      <RichText isAdvice={isLive} {commandsWithButton} text={isLive ? omitRepeatedLabels(fix, findLabel) : fix} />
    </p>{/if}
  {#if quote !== undefined}<Quote
      {quote}
      caption={quotedLine && `${quote.node} · ${describeRepetition(quotedLine)}`}
    />{/if}
</div>

<style>
  .warning {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    overflow-wrap: anywhere;
  }
</style>
