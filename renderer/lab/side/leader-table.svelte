<script lang="ts">
  import type { DatabaseView } from '../../../shared/model/database.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Age from './age.svelte';
  import { listLeaderBeliefs, explainDisagreement, type LeaderBelief } from './beliefs.ts';

  /**
   * The table "Leader according to each node", in the side panel and beside a running drill. It has a row per node and
   * a column per database, followed by an explanation of any disagreement.
   */
  interface Props {
    databases: readonly DatabaseView[];
    /** For when the explanation is shown elsewhere. */
    hidesExplanation?: boolean;
  }
  let { databases, hidesExplanation = false }: Props = $props();

  const lab = getLab();
  const words = labWords.leaderTable;
  /**
   * A row for each node that has a replica. Each cell is the node's belief about who leads one database, or null if
   * there is none. A cell's `state` is one of:
   * - `answers`: the server responds. Only then is its belief shown.
   * - `asking`: it is unobserved, since its first response is outstanding or its node is silent.
   * - `silent`: it did not respond in time.
   * - `gone`: the server or its node has exited.
   * - `none`: the node has no replica of this database.
   */
  const rows = $derived.by(() => {
    const beliefsByDatabase = databases.map(
      (database) => new Map(listLeaderBeliefs(database).map((cell) => [cell.node, cell])),
    );
    const nodeNames = lab.view?.nodes.map((node) => node.name) ?? [];
    return nodeNames
      .map((node) => ({ node, cells: beliefsByDatabase.map((cells) => cells.get(node) ?? null) }))
      .filter((row) => row.cells.some((cell) => cell !== null && cell.state !== 'none'));
  });
  /** One sentence for each database whose replicas name different leaders. */
  const disagreements = $derived(databases.map(explainDisagreement).filter((sentence) => sentence !== null));
  /** Whether no server of a row's node responds. One text then spans all columns of the row. */
  const isUnresponsive = (cells: readonly (LeaderBelief | null)[]): boolean =>
    cells.every((cell) => cell === null || ['silent', 'gone', 'asking'].includes(cell.state));
  const isAwaitingResponse = (cells: readonly (LeaderBelief | null)[]): boolean =>
    cells.some((cell) => cell?.state === 'asking');
  /** Returns the time of the node's newest response, or null if it has never responded. */
  function getLastSeenAt(cells: readonly (LeaderBelief | null)[]): number | null {
    const newestResponseAt = Math.max(0, ...cells.map((cell) => cell?.observedAt ?? 0));
    return newestResponseAt > 0 ? newestResponseAt : null;
  }

  /** Says how long a node has not responded, up to the moment that the screen shows, which can be in the past. */
  function describeUnresponsiveNode(cells: readonly (LeaderBelief | null)[]): string {
    const lastSeenAt = getLastSeenAt(cells);
    if (isAwaitingResponse(cells))
      return lastSeenAt === null ? words.awaitingFirstResponse : words.notSeenFor(lab.preciseShownTime - lastSeenAt);
    return lastSeenAt === null ? words.noResponseYet : words.noResponseFor(lab.preciseShownTime - lastSeenAt);
  }

  const explanation = $derived.by(() => {
    if (disagreements.length > 0) return disagreements.join(' ');
    if (rows.some((row) => isAwaitingResponse(row.cells))) return words.awaitingFirstResponse;
    return rows.length === 0 ? words.noReplicaResponds : words.allAgreeOnLeader;
  });
</script>

<div class="scroll">
  <table>
    <thead>
      <tr>
        <th scope="col">{words.nodeColumn}</th>
        {#each databases as database (database.id)}<th scope="col">{database.short}</th>{/each}
      </tr>
    </thead>
    <tbody>
      {#each rows as row (row.node)}
        <tr>
          <th scope="row">
            <button onclick={() => lab.selectNode(row.node)} title={words.select(row.node)}>{row.node}</button>
          </th>
          {#if isUnresponsive(row.cells)}
            <td class="off" colspan={databases.length}>{describeUnresponsiveNode(row.cells)}</td>
          {:else}
            {#each row.cells as cell, index (databases[index]?.id)}
              <!--
                A cell's `text` names the leader: `itself`, `nobody` or a node. Of the responding servers, only a
                non-voter that does not know the leader has no text.
              -->
              {#if cell === null || cell.state === 'none'}<td class="dim">{words.cellByState.none}</td>
              {:else if cell.state !== 'answers'}<td class="off">{words.cellByState[cell.state]}</td>
              {:else if cell.text === null}<td class="dim">{words.nonVoter}</td>
              {:else}
                <td class:warn={cell.disagrees}>
                  <b>{cell.text}</b>
                  <span class="named-leader">
                    {#if cell.term !== null}<span>{databases[index]?.traits.words.term} {cell.term}</span>{/if}
                    {#if cell.isCandidate}<span>{words.votedForItself}</span>{/if}
                    <Age observedAt={cell.observedAt} hasLeadingSeparator={cell.term !== null || cell.isCandidate} />
                  </span>
                </td>
              {/if}
            {/each}
          {/if}
        </tr>
      {/each}
    </tbody>
  </table>
</div>
{#if !hidesExplanation}
  <p>{explanation}</p>
{/if}

<style>
  .scroll {
    overflow-x: auto;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
  }
  table {
    width: 100%;
    border-collapse: collapse;
    font-size: 12px;
    line-height: 16px;
  }
  th {
    font-weight: var(--regular);
    text-align: left;
    white-space: nowrap;
  }
  thead th {
    padding: 3px 8px;
    background: var(--sunken);
    color: var(--ink-3);
    font-size: 11px;
  }
  th + th,
  td {
    border-left: 1px solid var(--line);
  }
  tbody th,
  td {
    padding: 6px 8px;
    border-top: 1px solid var(--line);
    vertical-align: middle;
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    font: var(--strong) var(--t-12) var(--sans);
    cursor: pointer;
  }
  button:hover {
    text-decoration: underline;
  }
  b {
    display: block;
  }
  /* Keep these side by side if there is room, and never break a line inside one. */
  .named-leader {
    display: flex;
    flex-wrap: wrap;
    column-gap: 4px;
    color: var(--ink-3);
    font-size: 11px;
    line-height: 14px;
    white-space: nowrap;
  }
  .warn {
    background: var(--warn-soft);
  }
  .warn b {
    color: var(--warn);
  }
  .warn .named-leader {
    color: var(--ink-2);
  }
  .off {
    background: repeating-linear-gradient(135deg, var(--surface) 0 7px, var(--hover) 7px 8px);
    color: var(--ink-2);
  }
  p {
    margin-top: 8px;
    color: var(--ink-2);
  }
</style>
