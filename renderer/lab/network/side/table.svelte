<script lang="ts">
  import Button from '../../../parts/button.svelte';
  import WholeWords from '../../../parts/whole-words.svelte';
  import Section from '../../side/section.svelte';
  import { getNetwork } from '../network-state.svelte.ts';
  import { networkWords } from '../words.ts';
  import type { Table, TableRow } from './tables.ts';

  interface Props {
    table: Table;
    /** Ids of the rows that the traced packet has matched. */
    matched: readonly string[];
  }
  let { table, matched }: Props = $props();

  /** The lists below it should stay within reach. */
  const most = 12;
  const network = getNetwork();
  const words = networkWords.side;
  let showsAll = $state(false);
  const isMatched = ({ id }: TableRow) => matched.includes(id ?? '');
  const rows = $derived(table.rows.filter((row, index) => showsAll || index < most || isMatched(row)));
</script>

{#snippet content(row: TableRow)}
  {#each row.cells.filter(({ text }) => text !== '') as { text, tone = 'plain' }, index (index)}
    <span class="cell {tone}"><WholeWords {text} /></span>
  {/each}
  {#if row.below !== undefined}<code class="below"><WholeWords text={row.below} /></code>{/if}
  {#if isMatched(row)}<small class="below">{words.matched}</small>{/if}
{/snippet}

<Section title={table.title} note={table.note ?? ''}>
  <ul>
    {#each rows as row, index (index)}
      {@const { opens } = row}
      <li class:matched={isMatched(row)}>
        {#if opens === undefined}<div>{@render content(row)}</div>
        {:else}<button onclick={() => network.select(opens)}>{@render content(row)}</button>{/if}
      </li>
    {/each}
  </ul>
  {#if rows.length < table.rows.length}
    <Button small onclick={() => (showsAll = true)}>{words.showAll(table.rows.length)}</Button>
  {/if}
</Section>

<style>
  li + li {
    border-top: 1px solid var(--line);
  }
  li > * {
    display: flex;
    flex-wrap: wrap;
    gap: 0 10px;
    width: 100%;
    padding: 5px 0;
    border: 0;
    background: none;
    font: var(--t-12) var(--sans);
    text-align: left;
    overflow-wrap: anywhere;
  }
  button {
    cursor: pointer;
  }
  button:hover {
    background: var(--hover);
  }
  .matched {
    background: var(--accent-soft);
    box-shadow:
      -6px 0 var(--accent-soft),
      6px 0 var(--accent-soft);
  }
  .cell {
    max-width: 100%;
  }
  .cell:first-child {
    min-width: min(88px, 26%);
  }
  .cell + .cell:last-of-type {
    margin-left: auto;
  }
  .mono {
    font-family: var(--mono);
  }
  .idle {
    color: var(--ink-3);
  }
  .fault {
    color: var(--danger);
  }
  .leads,
  small {
    color: var(--accent);
    font-weight: var(--strong);
  }
  .below {
    width: 100%;
    font-size: 11px;
  }
  code {
    color: var(--ink-2);
  }
</style>
