<script lang="ts">
  import type { StripCell } from '../../../shared/verdict/strip-cell.ts';
  import Glyph from '../../parts/glyph.svelte';
  import Meter from '../../parts/meter.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import Unbroken from '../../parts/unbroken.svelte';
  import { labWords } from '../words.ts';

  /**
   * One database in the strip above the canvas: a meter of its votes or a glyph for its primary, its name, and a short
   * status. A click selects the database.
   */
  interface Props {
    cell: StripCell;
  }
  let { cell }: Props = $props();

  const lab = getLab();
  const words = labWords.strip;
  const isChosen = $derived(lab.database === cell.id && lab.nodes.length === 0);
  /** Whether all nodes respond, but none has a replica of this database. */
  const isEmpty = $derived(
    lab.view?.databases
      .find(({ id }) => id === cell.id)
      ?.replicas.every(({ answers, kind }) => answers && kind === 'none') === true,
  );

  /** The glyph that replaces the meter if the database has no voters, or if they are unknown. */
  const glyphKind = $derived.by(() => {
    if (isEmpty) return 'none';
    if (cell.quorum.leaders.length > 0) return 'active';
    return cell.quorum.state === 'unknown' ? 'unknown' : 'standby';
  });

  // `cell.ground` is the cell's background colour, which shows how bad the state is.
  const meterTone = $derived.by(() => {
    if (cell.ground === 'danger') return 'danger';
    return cell.quorum.state === 'unknown' ? 'dimmed' : 'plain';
  });
  /** The text about the leader or, if `cell.leader` is empty, the reason why there is none. */
  const leaderText = $derived.by(() => {
    if (cell.leader !== '') return cell.leader;
    if (isEmpty) return words.nobodyHolds;
    if (cell.traits.leaderless === true && cell.quorum.state !== 'unknown') return words.leaderless;
    return cell.quorum.asking ? words.askingFor : words.noResponse;
  });
  /**
   * Whether the leader is shown instead of the status text (`cell.words`). While there is a quorum, the meter already
   * shows the status, so the leader is more useful. Screen readers get both texts.
   */
  const showsLeader = $derived(cell.quorum.votes && cell.quorum.state !== 'lost' && cell.leader !== '');
  const [visibleText, hiddenText] = $derived(showsLeader ? [leaderText, cell.words] : [cell.words, leaderText]);
</script>

<button
  class="cell {cell.ground}"
  data-database={cell.id}
  aria-pressed={isChosen}
  title={[`${cell.title} (${cell.traits.label})`, cell.words, leaderText].join('\n')}
  onclick={() => lab.selectDatabase(isChosen ? null : cell.id)}
>
  {#if cell.quorum.votes && cell.quorum.voters > 0}
    <Meter
      voters={cell.quorum.voters}
      answering={cell.quorum.answering}
      needed={cell.quorum.needed}
      led={cell.quorum.leader !== null}
      tone={meterTone}
    />
  {:else}
    <span class="copies"><Glyph kind={glyphKind} size={28} /></span>
  {/if}
  <span class="words">
    <b>{cell.title}</b>
    <span class="said"><Unbroken text={visibleText} /></span>
    <span class="unseen">{hiddenText}</span>
  </span>
</button>

<style>
  .cell {
    position: relative;
    display: grid;
    flex: 0 1 auto;
    grid-template-columns: auto minmax(0, 1fr);
    column-gap: 12px;
    align-items: center;
    min-width: 0;
    padding: 4px 16px;
    border: 0;
    background: none;
    text-align: left;
    cursor: pointer;
  }
  .cell:hover {
    background: var(--hover);
  }
  .cell:focus-visible {
    outline-offset: -2px;
  }
  .cell[aria-pressed='true'] {
    box-shadow: inset 0 -3px 0 var(--accent);
  }
  .words {
    display: grid;
    min-width: 0;
    font-size: 12px;
    line-height: 18px;
    overflow-wrap: anywhere;
  }
  .said {
    color: var(--ink-2);
  }
  .danger .copies :global(.glyph) {
    color: var(--danger);
  }
  @media (max-width: 1200px) {
    .cell {
      padding: 2px 8px;
      column-gap: 8px;
    }
    .words {
      line-height: 15px;
    }
  }
</style>
