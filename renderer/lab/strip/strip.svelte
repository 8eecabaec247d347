<script lang="ts">
  import type { Snippet } from 'svelte';
  import { hasFaultDuringDeploy, formingVerdict } from '../../../shared/verdict/half-formed.ts';
  import type { StripCell } from '../../../shared/verdict/strip-cell.ts';
  import { computeVerdict } from '../../../shared/verdict/verdict.ts';
  import type { Verdict as LabVerdict } from '../../../shared/verdict/verdict-types.ts';
  import { words } from '../../lib/words.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Cell from './cell.svelte';
  import Verdict from './verdict.svelte';

  /**
   * The strip at the top of the lab screen: the headline, and a cell for each database (with more than four, only the
   * three worst). It also announces changes of the headline to screen readers.
   */
  interface Props {
    /** The progress of a deploy, e.g. `Step 3 of 11`. It replaces the headline until a database has formed. */
    step?: string;
    /** Content at the right end. */
    children?: Snippet;
  }
  let { step, children }: Props = $props();

  const lab = getLab();
  const view = $derived(lab.view);
  // Only an election shows a running time, so read the clock only then. Otherwise the headline changes only with the
  // view.
  const isElecting = $derived(view?.databases.some((database) => database.leaderlessSince !== undefined) === true);
  /** The headline. Its `mark` is `ok` if it is green, and `run` while something is still in progress. */
  const verdict = $derived.by((): LabVerdict | null => {
    const computedVerdict = view === null ? null : computeVerdict(view, isElecting ? lab.nowFine : view.at);
    if (step === undefined || computedVerdict?.mark === 'ok') return computedVerdict;
    // During a deploy, a headline that is not green is shown only if it reports a real fault.
    if (view !== null && computedVerdict?.mark !== 'run' && hasFaultDuringDeploy(view)) return computedVerdict;
    return formingVerdict(words.run.starting, step, computedVerdict?.cells ?? []);
  });
  const isPast = $derived(lab.past.shownTime !== null);

  /** The order of the cells' background colours (`ground`), worst first. */
  const rankByGround = { danger: 0, warn: 1, none: 2 } as const;
  const shownCells = $derived.by((): readonly StripCell[] => {
    const cells = verdict?.cells ?? [];
    if (cells.length <= 4) return cells;
    const worst = [...cells].sort((a, b) => rankByGround[a.ground] - rankByGround[b.ground]).slice(0, 3);
    return cells.filter((cell) => worst.includes(cell));
  });
  const hiddenCells = $derived((verdict?.cells ?? []).filter((cell) => !shownCells.includes(cell)));
  const hiddenProblemCount = $derived(hiddenCells.filter((cell) => cell.ground !== 'none').length);
  // Past views are not announced.
  const announcedVerdict = $derived(isPast ? null : verdict);
</script>

<section
  class="strip"
  class:past={isPast}
  data-region="strip"
  aria-label={lab.past.shownTime === null ? labWords.strip.name : labWords.strip.nameAt(lab.past.shownTime)}
>
  <Verdict {verdict} />
  <div class="cells">
    {#each shownCells as cell (cell.id)}<Cell {cell} />{/each}
    {#if hiddenCells.length > 0}<p class="more">{labWords.strip.more(hiddenCells.length, hiddenProblemCount)}</p>{/if}
  </div>
  {@render children?.()}
  <p class="unseen" aria-live="polite">
    {announcedVerdict === null || announcedVerdict.ground === 'danger' ? '' : announcedVerdict.text}
  </p>
  <p class="unseen" aria-live="assertive">
    {announcedVerdict?.ground === 'danger' ? `${announcedVerdict.text}. ${announcedVerdict.detail}` : ''}
  </p>
</section>

<style>
  .strip {
    position: relative;
    display: flex;
    min-height: 68px;
    background: var(--surface);
    border-bottom: 1px solid var(--line);
  }
  .cells {
    display: flex;
    flex: 1;
    min-width: 0;
    padding-left: 8px;
    border-left: 1px solid var(--line);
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
  @media (max-width: 1200px) {
    .cells {
      padding-left: 0;
    }
  }
</style>
