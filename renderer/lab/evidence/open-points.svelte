<script lang="ts">
  import { mergeEvidence } from '../../../shared/incident/merge-evidence.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import { evidenceTitles } from '../../../shared/text/evidence.ts';
  import { openPointTitles } from '../../../shared/text/open-points.ts';
  import Button from '../../parts/button.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import { labWords } from '../words.ts';
  import FileChanges from './file-changes.svelte';
  import LogLines from './log-lines.svelte';

  /** The quiet line about what a headline leaves open. It opens a dialog with the evidence. */
  interface Props {
    view: LabView;
    summary: string;
  }
  let { view, summary }: Props = $props();

  const words = labWords.openPoints;
  let isOpen = $state(false);
  const { newLogLines, changes } = $derived(mergeEvidence(view.evidence ?? []));
  const lists = $derived([
    { title: openPointTitles.unconfirmed, texts: (view.unconfirmed ?? []).map(({ message }) => message) },
    { title: openPointTitles.unchecked, texts: (view.unchecked ?? []).map(({ reason }) => reason) },
  ]);
</script>

<button type="button" aria-haspopup="dialog" title={summary} onclick={() => (isOpen = true)}>{summary}</button>

<Dialog bind:open={isOpen} title={words.title} lead={words.lead} width={640}>
  {#each lists.filter(({ texts }) => texts.length > 0) as { title, texts } (title)}
    <section aria-label={title}>
      <h3>{title}</h3>
      {#each new Set(texts) as text (text)}<p><RichText {text} /></p>{/each}
    </section>
  {/each}
  {#if changes.length > 0}
    <section aria-label={evidenceTitles.changes}>
      <h3>{evidenceTitles.changes}</h3>
      <FileChanges {changes} namesNodes />
    </section>
  {/if}
  {#if newLogLines.length > 0}
    <!-- A line's link opens the logs, which the dialog would cover. -->
    <section
      aria-label={evidenceTitles.newLogLines}
      onclickcapture={({ target }) => (isOpen &&= !(target instanceof HTMLButtonElement))}
    >
      <h3>{evidenceTitles.newLogLines}</h3>
      <LogLines lines={newLogLines} namesNodes />
    </section>
  {/if}
  {#snippet actions()}<Button onclick={() => (isOpen = false)}>{words.close}</Button>{/snippet}
</Dialog>

<style>
  button {
    min-width: 0;
    padding: 0;
    overflow: hidden;
    border: 0;
    background: none;
    cursor: pointer;
    color: inherit;
    font: inherit;
    text-decoration: underline dotted;
    text-overflow: ellipsis;
    text-underline-offset: 3px;
    white-space: nowrap;
  }
  button:hover {
    color: var(--ink);
  }
  section + section {
    margin-top: 16px;
  }
  h3 {
    margin-bottom: 4px;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
</style>
