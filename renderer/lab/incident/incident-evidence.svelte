<script lang="ts">
  import { mergeEvidence } from '../../../shared/incident/merge-evidence.ts';
  import type { NodeEvidence } from '../../../shared/model/evidence.ts';
  import type { Quote } from '../../../shared/model/quote.ts';
  import { evidenceTitles } from '../../../shared/text/evidence.ts';
  import Fold from '../../parts/fold.svelte';
  import FileChanges from '../evidence/file-changes.svelte';
  import LogLines from '../evidence/log-lines.svelte';
  import { labWords } from '../words.ts';
  import { getQuoteKind } from './quote-text.ts';

  /** The sections of the incident card with the evidence of all nodes. All but the first findings are folded. */
  interface Props {
    evidence: readonly NodeEvidence[];
    /** The quotes that the card shows already. */
    quotes: readonly Quote[];
    /** Whether the cause of the incident is known. All log lines are folded then. */
    isExplained: boolean;
    /** Whether the user has caused every fault with Break. The changes are then folded: most are the failover's own. */
    isInjected: boolean;
  }
  let { evidence, quotes, isExplained, isInjected }: Props = $props();

  const words = labWords.incident;
  const shownChangeCount = 3;
  const { newLogLines, changes } = $derived(mergeEvidence(evidence));
  const lines = $derived(
    newLogLines.filter(({ text }) => quotes.every((quote) => getQuoteKind(quote.text) !== getQuoteKind(text))),
  );
  const shownLineCount = $derived(quotes.length === 0 ? 2 : 1);
</script>

{#if isInjected}
  <Fold title={evidenceTitles.changes} count={changes.length} compact><FileChanges {changes} namesNodes /></Fold>
{:else if changes.length > 0}
  <section aria-label={evidenceTitles.changes}>
    <h3>{evidenceTitles.changes}</h3>
    <FileChanges changes={changes.slice(0, shownChangeCount)} namesNodes />
    <Fold title={words.olderChanges} count={changes.length - shownChangeCount} compact>
      <FileChanges changes={changes.slice(shownChangeCount)} namesNodes />
    </Fold>
  </section>
{/if}
{#if isExplained}
  <Fold title={evidenceTitles.newLogLines} count={lines.length} compact><LogLines {lines} namesNodes /></Fold>
{:else if lines.length > 0}
  <section aria-label={evidenceTitles.newLogLines}>
    <h3>{evidenceTitles.newLogLines}</h3>
    <LogLines lines={lines.slice(0, shownLineCount)} namesNodes />
    <Fold title={words.otherLogLines} count={lines.length - shownLineCount} compact>
      <LogLines lines={lines.slice(shownLineCount)} namesNodes />
    </Fold>
  </section>
{/if}

<style>
  h3 {
    margin: 10px 0 4px;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  section {
    margin-bottom: 4px;
  }
</style>
