<script lang="ts">
  import type { ProofView } from '../../../shared/model/proof.ts';
  import { formatTrialCells, listTrialNotes } from '../../../shared/text/proof-text.ts';
  import { proofWords } from '../../lab/words/proof.ts';
  import Mark from '../../parts/mark.svelte';
  import { judgementMarks } from './text.ts';

  /**
   * The table of a proof, in its side panel and in its report. For each node, it compares what the headline predicted
   * with what happened when the node was killed. A node without a result gets a row that says why.
   */
  interface Props {
    proof: ProofView;
    /** Whether the proof is still running, so that untried nodes are pending. */
    isRunning: boolean;
  }
  let { proof, isRunning }: Props = $props();

  const tableWords = proofWords.proof;
  const nodes = $derived([...new Set([...proof.nodes, ...proof.skipped.map(({ node }) => node)])]);
  /** Returns the mark and the text of a node that has no result: it is being tested, is pending, or was not tested. */
  function describeUntestedNode(isCurrent: boolean, isPending: boolean, skipReason: string | undefined) {
    if (isCurrent) return { mark: 'run', text: tableWords.beingTested } as const;
    if (isPending) return { mark: 'todo', text: tableWords.pending } as const;
    return { mark: 'stopped', text: tableWords.notTried(skipReason) } as const;
  }
</script>

<table aria-label={tableWords.tableLabel}>
  <thead>
    <tr>
      <th scope="col">{tableWords.columns.node}</th>
      <th scope="col">{tableWords.columns.predicted}</th>
      <th scope="col">{tableWords.columns.happened}</th>
      <th scope="col" class="number">{tableWords.columns.secondsWithoutWrites}</th>
    </tr>
  </thead>
  {#each nodes as node (node)}
    {@const trial = proof.trials.find((one) => one.node === node)}
    {#if trial === undefined}
      {@const skipReason = proof.skipped.find((one) => one.node === node)?.why}
      {@const isPending = isRunning && skipReason === undefined}
      {@const isCurrent = isPending && proof.current === node}
      {@const status = describeUntestedNode(isCurrent, isPending, skipReason)}
      <tbody class:now={isCurrent}>
        <tr>
          <th scope="row"><span><Mark kind={status.mark} />{node}</span></th>
          <td colspan="3" class="sub">{status.text}</td>
        </tr>
      </tbody>
    {:else}
      {@const cells = formatTrialCells(trial)}
      {@const notes = listTrialNotes(trial, proof.headline)}
      {@const wasPredictionRight = trial.judgement === 'right'}
      <tbody class={trial.judgement}>
        <tr>
          <th scope="row"><span><Mark kind={judgementMarks[trial.judgement]} />{node}</span></th>
          <td>{cells.predicted}</td>
          <td>
            {cells.happened}{#if wasPredictionRight}<span class="unseen">, {cells.judgement}</span>{/if}
          </td>
          <td class="number">{cells.seconds}</td>
        </tr>
        {#if notes.length > 0 || !wasPredictionRight}
          <tr>
            <td colspan="4" class="notes sub">
              {#if !wasPredictionRight}<b>{cells.judgement}</b>{/if}
              {#each notes as note (note)}<p>{note}</p>{/each}
            </td>
          </tr>
        {/if}
      </tbody>
    {/if}
  {/each}
</table>

<style>
  table {
    position: relative;
    width: 100%;
    border-collapse: collapse;
    font: var(--regular) var(--t-12) var(--sans);
  }
  th,
  td {
    padding: 8px 0 8px 8px;
    font-weight: var(--regular);
    text-align: left;
    vertical-align: top;
  }
  tr > :first-child {
    padding-left: 20px;
  }
  tr > :last-child {
    padding-right: 20px;
  }
  thead th {
    color: var(--ink-3);
    font-size: 11px;
    vertical-align: bottom;
  }
  tbody {
    border-top: 1px solid var(--line);
  }
  tbody th span {
    display: flex;
    gap: 4px;
    font-weight: var(--strong);
    white-space: nowrap;
  }
  .number {
    text-align: right;
  }
  td.number {
    white-space: nowrap;
  }
  tr > .notes {
    padding: 0 20px 8px 40px;
    overflow-wrap: anywhere;
  }
  b {
    display: block;
    color: var(--ink);
  }
  b::first-letter {
    text-transform: uppercase;
  }
  .now {
    background: var(--accent-soft);
  }
  .too-much {
    background: var(--danger-soft);
  }
  .too-careful {
    background: var(--warn-soft);
  }
</style>
