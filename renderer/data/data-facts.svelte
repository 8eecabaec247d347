<script lang="ts">
  import type { DataPreview } from '../../shared/model/data.ts';
  import { words } from '../lib/words.ts';

  /** A definition list about loaded data, in the load dialog and the load's result: facts, omissions and notes. */
  interface Props {
    /** Rows above the findings, each with its label. */
    facts: readonly (readonly [label: string, text: string])[];
    findings: Pick<DataPreview, 'leftOut' | 'notes'>;
  }
  let { facts, findings }: Props = $props();

  const rows = $derived([
    ...facts.map(([label, text]) => ({ label, texts: [text] })),
    { label: words.data.leftOut, texts: findings.leftOut.map(({ what, why }) => `${what}. ${why}`) },
    { label: words.data.notes, texts: findings.notes },
  ]);
</script>

<dl>
  {#each rows.filter(({ texts }) => texts.length > 0) as { label, texts } (label)}
    <dt>{label}</dt>
    {#each texts as text, index (index)}<dd>{text}</dd>{/each}
  {/each}
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: 72px minmax(0, 1fr);
    gap: 4px 12px;
    font: var(--regular) var(--t-12) var(--sans);
  }
  dt {
    color: var(--ink-3);
  }
  dd {
    grid-column: 2;
    overflow-wrap: anywhere;
  }
</style>
