<script lang="ts">
  import type { TraceHop } from '../../../../shared/network/trace.ts';
  import Button from '../../../parts/button.svelte';
  import WholeWords from '../../../parts/whole-words.svelte';
  import Section from '../../side/section.svelte';
  import { getNetwork } from '../network-state.svelte.ts';
  import { networkWords } from '../words.ts';
  import { getRowTraceMark, type NetworkTable, type NetworkTableRow } from './tables.ts';

  /**
   * One table of a logical switch, router or port in the side panel, such as its routes or ACLs. Rows that the traced
   * packet matched are marked.
   */
  interface Props {
    table: NetworkTable;
    traceHops: readonly TraceHop[];
  }
  let { table, traceHops }: Props = $props();

  /**
   * The number of rows shown until the user asks for all, so that the tables below stay within reach. Marked rows are
   * always shown.
   */
  const collapsedRowCount = 12;
  const network = getNetwork();
  const words = networkWords.sidePanel;
  let showsAll = $state(false);
  const visibleRows = $derived(
    table.rows.filter(
      (row, index) => showsAll || index < collapsedRowCount || getRowTraceMark(row, traceHops) !== null,
    ),
  );
</script>

{#snippet rowContent(row: NetworkTableRow)}
  {@const traceMark = getRowTraceMark(row, traceHops)}
  {#each row.cells.filter(({ text }) => text !== '') as { text, tone = 'plain' }, index (index)}
    <span class="cell {tone}"><WholeWords {text} /></span>
  {/each}
  {#if row.secondLine !== undefined}<code class="below"><WholeWords text={row.secondLine} /></code>{/if}
  {#if traceMark !== null}<small class="below">{words[traceMark]}</small>{/if}
{/snippet}

<Section title={table.title} note={table.note ?? ''}>
  <ul>
    {#each visibleRows as row, index (index)}
      {@const { selectsId: linkedObjectId } = row}
      <li class={getRowTraceMark(row, traceHops)}>
        {#if linkedObjectId === undefined}<div>{@render rowContent(row)}</div>
        {:else}<button onclick={() => network.select(linkedObjectId)}>{@render rowContent(row)}</button>{/if}
      </li>
    {/each}
  </ul>
  {#if visibleRows.length < table.rows.length}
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
  .matched,
  .drops {
    --ground: var(--accent-soft);
    background: var(--ground);
    box-shadow:
      -6px 0 var(--ground),
      6px 0 var(--ground);
  }
  .drops {
    --ground: var(--danger-soft);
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
  .fault,
  .drops small,
  .unparsed small {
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
