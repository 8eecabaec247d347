<script lang="ts">
  import type { StoredExperiment } from '../../../shared/model/experiment.ts';
  import Mark from '../../parts/mark.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { aboutOf, figureOf, verdictMarks } from './figures.ts';

  interface Props {
    kept: readonly StoredExperiment[];
    /** The ids of at most two. A third replaces the one that was selected first. */
    selected: readonly string[];
    onOpen: (id: string) => void;
  }
  let { kept, selected = $bindable(), onOpen }: Props = $props();

  const lab = getLab();
  const words = labWords.experiment.kept;
  const figures = ['acknowledged', 'lost', 'staleReads', 'withoutWrites', 'latency'] as const;

  function toggle(id: string): void {
    selected = selected.includes(id) ? selected.filter((other) => other !== id) : [...selected, id].slice(-2);
  }
</script>

<table class="t12">
  <thead>
    <tr>
      <th scope="col"><span class="unseen">{words.compare}</span></th>
      <th scope="col">{words.figures.experiment}</th>
      {#each figures as figure (figure)}<th scope="col" class="end">{words.figures[figure]}</th>{/each}
    </tr>
  </thead>
  <tbody>
    {#each kept as one (one.id)}
      {@const about = aboutOf(one, lab.present)}
      <tr>
        <td>
          <input
            type="checkbox"
            aria-label={words.select(one.title, about)}
            checked={selected.includes(one.id)}
            onchange={() => toggle(one.id)}
          />
        </td>
        <th scope="row">
          <button onclick={() => onOpen(one.id)}>{one.title}</button>
          <span class="dim t11"><Unbroken text={one.complete ? about : `${about} · ${words.incomplete}`} /></span>
        </th>
        {#each figures as figure (figure)}
          <td class="end">
            {#if figure === 'lost'}
              <b class:c-danger={one.verdict === 'lost'}
                ><Mark kind={verdictMarks[one.verdict]} size={14} />{figureOf(one, figure)}</b
              >
            {:else}{figureOf(one, figure)}{/if}
          </td>
        {/each}
      </tr>
    {/each}
  </tbody>
</table>

<style>
  table {
    position: relative;
    width: 100%;
    border-collapse: collapse;
  }
  th,
  td {
    padding: 6px 0 6px 12px;
    font-weight: var(--regular);
    text-align: left;
  }
  tr > :first-child {
    width: 16px;
    padding-left: 0;
  }
  thead th {
    color: var(--ink-3);
    font-size: 11px;
  }
  tbody tr {
    border-top: 1px solid var(--line);
  }
  tbody th {
    overflow-wrap: anywhere;
  }
  tbody span {
    display: block;
  }
  input {
    display: block;
    width: 16px;
    height: 16px;
    margin: 0;
    accent-color: var(--accent);
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font-weight: var(--strong);
    text-align: left;
    text-decoration: underline;
    cursor: pointer;
  }
  .end {
    text-align: right;
    white-space: nowrap;
  }
  b {
    display: flex;
    gap: 4px;
    align-items: center;
    justify-content: end;
  }
</style>
