<script lang="ts">
  import { capitaliseFirstLetter } from '../../lib/format.ts';
  import Glyph from '../../parts/glyph.svelte';
  import { getRoleGlyph, formatReplicaRole } from '../canvas/role.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import type { ReplicaRow } from './node-facts.ts';

  /**
   * The table in a node's side panel with its replica of each database: role, term, log index and leader. A click
   * selects the database whose details are shown below.
   */
  interface Props {
    node: string;
    rows: readonly ReplicaRow[];
    selectedDatabaseId: string | undefined;
  }
  let { node, rows, selectedDatabaseId }: Props = $props();

  const lab = getLab();
  const genericHeadings = labWords.node.columns;
  /** Whether any replica has a term. A column without any value is omitted. */
  const hasTermColumn = $derived(rows.some(({ replica }) => replica.term !== null));
  /**
   * Without terms, a column of server ids takes the place of the term column. This is the first row that has an id,
   * and its database provides the heading.
   */
  const rowWithServerId = $derived(hasTermColumn ? undefined : rows.find(({ replica }) => replica.serverId !== null));
  const hasServerIdColumn = $derived(rowWithServerId !== undefined);
  const hasIndexColumn = $derived(rows.some(({ replica }) => replica.index !== null));
  /** Returns a column's heading: the product's own word if all databases use the same one, otherwise a generic word. */
  function getHeading(column: 'leader' | 'term'): string {
    const [productWord, ...differingWords] = new Set(rows.map(({ database }) => database.traits.words[column]));
    return productWord === undefined || differingWords.length > 0
      ? genericHeadings[column]
      : capitaliseFirstLetter(productWord);
  }
</script>

<table>
  <thead>
    <tr>
      <th scope="col">{genericHeadings.database}</th><th scope="col">{genericHeadings.role}</th>
      {#if hasTermColumn}<th scope="col" class="n">{getHeading('term')}</th>{:else if rowWithServerId}<th
          scope="col"
          class="n"
        >
          {rowWithServerId.database.traits.words.id}
        </th>{/if}
      {#if hasIndexColumn}<th scope="col" class="n">{genericHeadings.index}</th>{/if}<th scope="col">
        {getHeading('leader')}
      </th>
    </tr>
  </thead>
  <tbody>
    {#each rows as row (row.database.id)}
      {@const replica = row.replica}
      {@const isLeaderOrPrimary = replica.kind === 'leader' || replica.kind === 'active'}
      <tr class:on={row.database.id === selectedDatabaseId} class:warn={row.disagreesAboutLeader}>
        <td>
          <button
            aria-pressed={row.database.id === selectedDatabaseId}
            onclick={() => lab.selectDatabase(row.database.id, node)}
          >
            {row.database.short}
          </button>
        </td>
        <td class="role" class:lead={isLeaderOrPrimary}>
          <span class="with">
            <Glyph
              kind={getRoleGlyph({ kind: replica.kind, votes: replica.votes !== false })}
              disagreesAboutLeader={row.disagreesAboutLeader}
            />{formatReplicaRole(replica, row.database)}
          </span>
        </td>
        {#if hasTermColumn || hasServerIdColumn}{@const termOrId = hasTermColumn ? replica.term : replica.serverId}<td
            class="n"
          >
            {replica.answers ? (termOrId ?? '') : ''}
          </td>{/if}
        {#if hasIndexColumn}<td class="n">{replica.answers ? (replica.index ?? '') : ''}</td>{/if}
        <td>{row.believedLeader ?? ''}</td>
      </tr>
    {/each}
  </tbody>
</table>

<style>
  table {
    width: 100%;
    border-collapse: collapse;
    font-size: 12px;
    line-height: 16px;
  }
  th {
    padding: 2px 8px 4px 0;
    color: var(--ink-3);
    font: var(--regular) var(--t-11) var(--sans);
    text-align: left;
    white-space: nowrap;
  }
  td {
    padding: 5px 8px 5px 0;
    border-top: 1px solid var(--line);
    white-space: nowrap;
  }
  td:last-child {
    width: 99%;
    padding-right: 0;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  td.n,
  th.n {
    text-align: right;
  }
  td.n {
    font-family: var(--mono);
  }
  .with {
    display: flex;
    align-items: center;
    gap: 6px;
  }
  .role.lead {
    color: var(--accent);
  }
  .on td {
    background: var(--hover);
  }
  .warn td {
    background: var(--warn-soft);
  }
  .warn .role {
    color: var(--warn);
  }
  td button {
    padding: 0;
    border: 0;
    background: none;
    font: inherit;
    cursor: pointer;
  }
  td button:hover {
    text-decoration: underline;
  }
</style>
