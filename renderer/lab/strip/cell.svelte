<script lang="ts">
  import type { StripCell } from '../../../shared/verdict/strip-cell.ts';
  import Glyph from '../../parts/glyph.svelte';
  import Meter from '../../parts/meter.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import Age from '../side/age.svelte';
  import { labWords } from '../words.ts';

  interface Props {
    cell: StripCell;
  }
  let { cell }: Props = $props();

  const lab = getLab();
  const words = labWords.strip;
  const isChosen = $derived(lab.database === cell.id && lab.nodes.length === 0);
  const state = $derived(inTwo(cell.words));
  const leader = $derived(inTwo(cell.leader));
  const seenAt = $derived(
    lab.view?.databases
      .find((database) => database.id === cell.id)
      ?.replicas.find((replica) => replica.node === cell.quorum.leader)?.observedAt ?? null,
  );

  const isEmpty = $derived(
    lab.view?.databases
      .find(({ id }) => id === cell.id)
      ?.replicas.every(({ answers, kind }) => answers && kind === 'none') === true,
  );

  /** Shown instead of the meter if nobody votes, or if the voters are unknown. */
  const copies = $derived.by(() => {
    if (isEmpty) return 'none';
    if (cell.quorum.leaders.length > 0) return 'active';
    return cell.quorum.state === 'unknown' ? 'unknown' : 'standby';
  });

  function inTwo(text: string): readonly [string, string] {
    const cut = text.indexOf(' · ');
    return cut === -1 ? [text, ''] : [text.slice(0, cut), text.slice(cut + 3)];
  }
</script>

{#snippet leads()}{leader[0]}{#if leader[1]}<span class="more">{` · ${leader[1]}`}</span>{/if}{/snippet}

<button
  class="cell {cell.ground}"
  data-database={cell.id}
  aria-pressed={isChosen}
  title={words.cell(cell.title)}
  onclick={() => lab.selectDatabase(isChosen ? null : cell.id)}
>
  {#if cell.quorum.votes && cell.quorum.voters > 0}
    <Meter
      voters={cell.quorum.voters}
      answering={cell.quorum.answering}
      needed={cell.quorum.needed}
      led={cell.quorum.leader !== null}
      tone={cell.ground === 'none' ? (cell.quorum.state === 'unknown' ? 'dimmed' : 'plain') : cell.ground}
    />
  {:else}
    <span class="copies"><Glyph kind={copies} size={28} /></span>
  {/if}
  <span class="words">
    <span class="name" title={cell.title}><b>{cell.title}</b> <span class="protocol">{cell.traits.label}</span></span>
    <span class="state">
      <b>{state[0]}</b>
      {#if state[1]}<span class={['more', { promotion: state[1] === cell.promotion }]}
          >· <span class="lose">{state[1]}</span></span
        >{/if}
    </span>
    <span class="leader">
      {#if cell.quorum.leader !== null && cell.leader !== ''}<Glyph
          kind={cell.quorum.votes ? 'leader' : 'active'}
          size={14}
        />
        <span title={cell.leader}>{@render leads()}<span class="seen"><Age at={seenAt} dot /></span></span>
      {:else if cell.leader !== ''}<Glyph kind={cell.quorum.votes ? 'candidate' : copies} size={14} /><span
          title={cell.leader}>{@render leads()}</span
        >
      {:else if isEmpty}<Glyph kind="none" size={14} /><span>{words.nobodyHolds}</span>
      {:else if cell.traits.leaderless && cell.quorum.state !== 'unknown'}<Glyph kind="voter" size={14} /><span
          >{words.leaderless}</span
        >
      {:else}<Glyph kind="unknown" size={14} /><span>{cell.quorum.asking ? words.askingFor : words.noResponse}</span
        >{/if}
    </span>
  </span>
</button>

<style>
  .cell {
    container: cell / inline-size;
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    column-gap: 16px;
    align-items: center;
    padding: 8px 16px;
    border: 0;
    border-left: 1px solid var(--line);
    background: none;
    min-width: 0;
    text-align: left;
    cursor: pointer;
  }
  .cell:hover {
    background: var(--hover);
  }
  .warn {
    background: var(--warn-soft);
  }
  .danger {
    background: var(--danger-soft);
  }
  .warn:hover {
    background: color-mix(in srgb, var(--warn-soft) 88%, var(--ink));
  }
  .danger:hover {
    background: color-mix(in srgb, var(--danger-soft) 88%, var(--ink));
  }
  .cell:focus-visible {
    outline-offset: -2px;
  }
  .cell[aria-pressed='true'] {
    box-shadow: inset 0 -3px 0 var(--accent);
  }
  /* These are also in the side panel. Another line here would move the canvas down. */
  @container cell (max-width: 380px) {
    .promotion {
      display: none;
    }
  }
  @container cell (max-width: 340px) {
    .danger .more {
      display: none;
    }
  }
  @container cell (max-width: 300px) {
    .seen {
      display: none;
    }
  }
  @container cell (max-width: 232px) {
    .more {
      display: none;
    }
  }
  .words {
    display: grid;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .name {
    color: var(--ink-2);
    font-size: 12px;
    line-height: 16px;
  }
  .name b {
    color: var(--ink);
    margin-right: 4px;
  }
  .state {
    font-size: 15px;
    line-height: 20px;
  }
  .leader {
    display: flex;
    align-items: flex-start;
    gap: 4px;
    min-width: 0;
    color: var(--ink-3);
    font-size: 12px;
    line-height: 16px;
  }
  .leader :global(.glyph) {
    margin-top: 1px;
  }
  .warn .leader,
  .danger .leader {
    color: var(--ink-2);
  }
  .warn .lose {
    color: var(--warn);
  }
  .danger .lose,
  .danger .leader {
    color: var(--danger);
  }
  .danger .leader {
    font-weight: var(--strong);
  }
  .danger .copies :global(.glyph),
  .danger .leader :global(.glyph) {
    color: var(--danger);
  }
  @media (max-width: 1200px) {
    .seen,
    .protocol {
      display: none;
    }
    .cell {
      padding: 6px 8px;
      column-gap: 8px;
    }
    .state {
      font-size: 13px;
    }
    .danger .leader {
      font-weight: var(--regular);
    }
  }
</style>
