<script lang="ts">
  import Unbroken from '../parts/unbroken.svelte';

  /** A plain table of figures in the report of a result. */
  interface Props {
    name: string;
    /**
     * The cells. The first row has the column headings, and the first cell of every other row is that row's heading.
     */
    rows: readonly (readonly string[])[];
  }
  let { name, rows }: Props = $props();
</script>

<table class="t12" aria-label={name}>
  <thead>
    <tr>
      {#each rows[0] ?? [] as heading, index (index)}<th scope="col"><Unbroken text={heading} /></th>{/each}
    </tr>
  </thead>
  <tbody>
    {#each rows.slice(1) as [title = '', ...cells], index (index)}
      <tr>
        <th scope="row"><Unbroken text={title} /></th>
        {#each cells as cell, column (column)}<td>{cell}</td>{/each}
      </tr>
    {/each}
  </tbody>
</table>

<style>
  table {
    width: 100%;
    border-collapse: collapse;
  }
  th,
  td {
    padding: 4px 0 4px 12px;
    font-weight: var(--regular);
    text-align: right;
  }
  td {
    white-space: nowrap;
  }
  tr > :first-child {
    padding-left: 0;
    text-align: left;
  }
  thead th {
    color: var(--ink-3);
    font-size: 11px;
    vertical-align: bottom;
  }
  tbody tr {
    border-top: 1px solid var(--line);
  }
</style>
