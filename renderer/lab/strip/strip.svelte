<script lang="ts">
  import type { Snippet } from 'svelte';
  import { hasFaultDuringDeploy, buildFormingVerdict } from '../../../shared/verdict/half-formed.ts';
  import type { StripCell } from '../../../shared/verdict/strip-cell.ts';
  import { computeVerdict } from '../../../shared/verdict/verdict.ts';
  import type { Verdict as LabVerdict } from '../../../shared/verdict/verdict-types.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { words } from '../../lib/words.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Cell from './cell.svelte';
  import Verdict from './verdict.svelte';

  /**
   * The strip at the top of the lab screen: the headline, and a cell for each database. With more than four databases,
   * only the three worst get a cell. It also announces changes of the headline to screen readers.
   */
  interface Props {
    /**
     * The progress of a deploy, e.g. `Step 3 of 11`. It is only set during a deploy, and then replaces the headline,
     * unless that is green or reports a real fault.
     */
    step?: string;
    /** Content at the right end. */
    children?: Snippet;
  }
  let { step: deployProgress, children }: Props = $props();

  const { client } = getShell();
  const lab = getLab();
  const view = $derived(lab.view);
  // During an election the headline counts the time without a leader, so it needs the clock. Otherwise the view's own
  // time is enough.
  const isElecting = $derived(view?.databases.some((database) => database.leaderlessSince !== undefined) === true);
  const verdict = $derived.by((): LabVerdict | null => {
    const computedVerdict = view === null ? null : computeVerdict(view, isElecting ? lab.preciseShownTime : view.at);
    if (deployProgress === undefined || isWorthShowingDuringDeploy(computedVerdict)) return computedVerdict;
    return buildFormingVerdict(words.run.starting, deployProgress, computedVerdict?.databaseCells ?? []);
  });

  /** A half-built cluster looks unhealthy, so only a green headline or a real fault is news during a deploy. */
  function isWorthShowingDuringDeploy(computedVerdict: LabVerdict | null): boolean {
    if (computedVerdict?.mark === 'ok') return true;
    // A headline with the mark `run` only says that something is in progress, so it reports no fault.
    return view !== null && computedVerdict?.mark !== 'run' && hasFaultDuringDeploy(view);
  }
  const isPast = $derived(lab.pastViews.shownTime !== null);

  /** The order of the cells' colours, worst first. */
  const rankByColour = { danger: 0, warn: 1, none: 2 } as const;
  const shownCells = $derived.by((): readonly StripCell[] => {
    const cells = verdict?.databaseCells ?? [];
    if (cells.length <= 4) return cells;
    const worstCells = [...cells]
      .sort((a, b) => rankByColour[a.severityColour] - rankByColour[b.severityColour])
      .slice(0, 3);
    return cells.filter((cell) => worstCells.includes(cell));
  });
  const hiddenCells = $derived((verdict?.databaseCells ?? []).filter((cell) => !shownCells.includes(cell)));
  const hiddenProblemCount = $derived(hiddenCells.filter((cell) => cell.severityColour !== 'none').length);
  let cellsWidth = $state(Infinity);
  /** The width for a cell's full texts. A database without votes also says who promotes its replicas. */
  const getFullWidth = ({ quorum }: StripCell): number => (quorum.votes ? 210 + 15 * quorum.voters : 370);
  const isNarrow = $derived(cellsWidth < shownCells.reduce((sum, cell) => sum + getFullWidth(cell), 0));
  // Past views are not announced.
  const announcedVerdict = $derived(isPast ? null : verdict);
</script>

<section
  class="strip"
  class:past={isPast}
  class:stale={client.isStale && !isPast}
  data-region="strip"
  aria-label={lab.pastViews.shownTime === null
    ? labWords.strip.accessibleName
    : labWords.strip.accessibleNameAt(lab.pastViews.shownTime)}
>
  <Verdict {verdict} />
  <div class="cells" bind:clientWidth={cellsWidth}>
    {#each shownCells as cell (cell.id)}<Cell {cell} {isNarrow} />{/each}
    {#if hiddenCells.length > 0}<p class="more">
        {labWords.strip.moreDatabases(hiddenCells.length, hiddenProblemCount)}
      </p>{/if}
  </div>
  {@render children?.()}
  <!-- For screen readers only. A red headline interrupts them, and any other waits its turn. -->
  <p class="unseen" aria-live="polite">
    {announcedVerdict === null || announcedVerdict.background === 'danger' ? '' : announcedVerdict.text}
  </p>
  <p class="unseen" aria-live="assertive">
    {announcedVerdict?.background === 'danger' ? `${announcedVerdict.text}. ${announcedVerdict.detail}` : ''}
  </p>
</section>

<style>
  .strip {
    position: relative;
    display: flex;
    flex: none;
    background: var(--surface);
    border-bottom: 1px solid var(--line);
  }
  .cells {
    display: flex;
    flex: 1;
    min-width: 0;
    border-left: 1px solid var(--line);
  }
  /* Green must not promise anything while the page gets no updates. */
  .stale {
    filter: grayscale(1);
  }
  .past::after {
    content: '';
    position: absolute;
    inset: 0;
    border: 2px solid var(--accent);
    pointer-events: none;
  }
  .more {
    align-self: center;
    padding: 8px 16px;
    color: var(--ink-2);
  }
</style>
