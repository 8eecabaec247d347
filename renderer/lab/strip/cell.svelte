<script lang="ts">
  import type { StripCell } from '../../../shared/verdict/strip-cell.ts';
  import Glyph from '../../parts/glyph.svelte';
  import Meter from '../../parts/meter.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';

  /**
   * One database in the strip above the canvas: its name, a short status, and either a meter of its votes or a glyph. A
   * click selects the database, and draws it on the canvas.
   * The cell supplies two texts. `statusText` is e.g. `3 of 3 voting · can lose 1`. `leaderText` is e.g.
   * `node-1 leads · term 3` or `no leader`, and is empty if the database's state is unknown or it is leaderless by
   * design.
   */
  interface Props {
    cell: StripCell;
    /** Whether it only has room for the short name, and for the first part of its text. */
    isNarrow: boolean;
  }
  let { cell, isNarrow }: Props = $props();

  const lab = getLab();
  const words = labWords.strip;
  const hasSelectedNodes = $derived(lab.selectedNodes.length > 0);
  const isSelected = $derived(lab.selectedDatabaseId === cell.id && !hasSelectedNodes);
  const hasElections = $derived(cell.quorum.votes);
  const hasLeaderText = $derived(cell.leaderText !== '');
  /** Whether all nodes respond, but none has a replica of this database. */
  const hasNoReplicas = $derived(
    lab.view?.databases
      .find(({ id }) => id === cell.id)
      ?.replicas.every(({ answers, kind }) => answers && kind === 'none') === true,
  );

  /**
   * The glyph that replaces the meter if the database has no elections, or its voters are unknown. It is `active` if
   * the database has a primary, and `standby` if it is known to have none.
   */
  const glyphKind = $derived.by(() => {
    if (hasNoReplicas) return 'none';
    if (cell.quorum.leaders.length > 0) return 'active';
    return cell.quorum.state === 'unknown' ? 'unknown' : 'standby';
  });

  const meterTone = $derived.by(() => {
    if (cell.severityColour === 'danger') return 'danger';
    return cell.quorum.state === 'unknown' ? 'dimmed' : 'plain';
  });
  /** The cell's `leaderText` or, if that is empty, the reason why. */
  const leaderTextOrReason = $derived.by(() => {
    if (hasLeaderText) return cell.leaderText;
    if (hasNoReplicas) return words.noReplicas;
    if (cell.traits.leaderless === true && cell.quorum.state !== 'unknown') return words.leaderless;
    return cell.quorum.asking ? words.checking : words.noResponse;
  });
  /**
   * Only one of the two texts is visible, and screen readers get both. With elections, the meter already shows the
   * votes, so the leader is shown. But once the quorum is lost, the status is shown, which says how many votes are
   * missing.
   */
  const showsLeader = $derived(hasElections && cell.quorum.state !== 'lost' && hasLeaderText);
  const [visibleText, hiddenText] = $derived(
    showsLeader ? [leaderTextOrReason, cell.statusText] : [cell.statusText, leaderTextOrReason],
  );
  const shownLength = $derived(isNarrow ? visibleText.search(/ · |$/) : visibleText.length);
</script>

<button
  class="cell {cell.severityColour}"
  class:drawn={lab.canvasMode === 'cluster' && lab.drawnDatabase?.id === cell.id}
  data-database={cell.id}
  aria-pressed={isSelected}
  title={[`${cell.title} (${cell.traits.label})`, cell.statusText, leaderTextOrReason].join('\n')}
  onclick={() => lab.selectDatabase(isSelected ? null : cell.id)}
>
  {#if hasElections && cell.quorum.voters > 0}
    <Meter
      voterCount={cell.quorum.voters}
      respondingCount={cell.quorum.answering}
      majority={cell.quorum.needed}
      hasLeader={cell.quorum.leader !== null}
      tone={meterTone}
    />
  {:else}
    <span class="copies"><Glyph kind={glyphKind} size={28} /></span>
  {/if}
  <span class="words">
    <b class="cut" aria-hidden={isNarrow}>{isNarrow ? cell.short : cell.title}</b>
    {#if isNarrow}<span class="unseen">{cell.title}</span>{/if}
    <span class="said cut">{visibleText.slice(0, shownLength)}</span><span class="unseen">
      {visibleText.slice(shownLength)}
    </span>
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
    border-right: 1px solid var(--line);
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
  .drawn,
  .cell[aria-pressed='true'] {
    background: color-mix(in srgb, var(--accent-soft) 50%, transparent);
    box-shadow: inset 0 -3px 0 var(--accent);
  }
  .drawn b {
    color: var(--accent);
  }
  .cell[aria-pressed='true'] {
    background: var(--accent-soft);
  }
  .words {
    display: grid;
    min-width: 0;
    font-size: 12px;
    line-height: 18px;
  }
  .said {
    color: var(--ink-2);
  }
  .danger .copies :global(.glyph) {
    color: var(--danger);
  }
  @media (max-width: 1366px) {
    .cell {
      padding: 2px 10px;
      column-gap: 8px;
    }
  }
</style>
