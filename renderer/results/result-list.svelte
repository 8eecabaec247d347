<script lang="ts">
  import type { ResultKind } from '../../shared/model/result.ts';
  import { secondsClock } from '../lib/clock.svelte.ts';
  import { formatTimeOfDay } from '../lib/format.ts';
  import { buildResultsRoute, formatRouteHash } from '../lib/route.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import Icon from '../parts/icon.svelte';
  import Mark from '../parts/mark.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import { resultKindIcons } from './icons.ts';
  import { groupRowsByDay, type ResultRow } from './rows.ts';
  import { resultWords } from './words.ts';

  interface Filter {
    /** Whether the results of all labs are listed, and not only those of `lab`. */
    readonly showsAllLabs: boolean;
    /** The only kind to list, or null for all kinds. */
    readonly kind: ResultKind | null;
  }
  /** The list at the left of the Results page, grouped by day, with filters for the lab and the kind of result. */
  interface Props extends Filter {
    lab: string | null;
    rows: readonly ResultRow[];
    shownId: string | undefined;
    onFilter: (filter: Filter) => void;
  }
  let { lab, rows, shownId, showsAllLabs: showsAll, kind, onFilter }: Props = $props();

  const { router } = getShell();
  const words = resultWords.list;
  const kinds = Object.keys(resultWords.kinds) as readonly ResultKind[];
  const getSingularName = (rowKind: ResultKind) => resultWords.kinds[rowKind][0];
  const getPluralName = (rowKind: ResultKind) => resultWords.kinds[rowKind][1];
  /** The current minute, so that the day headings are recomputed once a minute instead of every second. */
  const minute = $derived(Math.floor(secondsClock.now / 60_000));
  const days = $derived(groupRowsByDay(rows, minute * 60_000));
  /** Formats a time as `HH:MM`. */
  const formatHourAndMinute = (at: number) => formatTimeOfDay(at).slice(0, 'HH:MM'.length);
  /** The row that the Tab key focuses: the selected row if it is listed, and otherwise the first row. */
  const tabStopId = $derived(rows.some(({ id }) => id === shownId) ? shownId : rows[0]?.id);
  let listElement = $state<HTMLElement | null>(null);

  const findRowAnchor = (id: string | undefined) =>
    [...(listElement?.querySelectorAll('a') ?? [])].find((anchor) => anchor.dataset['id'] === id);
  $effect(() => findRowAnchor(shownId)?.scrollIntoView({ block: 'nearest' }));

  /**
   * Moves through the list with the arrow keys, Home and End. The list is a single tab stop, because it can have
   * hundreds of rows.
   */
  function onkeydown(event: KeyboardEvent, focusedRow: ResultRow): void {
    const index = rows.indexOf(focusedRow);
    const targetIndex = { ArrowDown: index + 1, ArrowUp: index - 1, Home: 0, End: rows.length - 1 }[event.key];
    const row = targetIndex === undefined ? undefined : rows[targetIndex];
    if (row === undefined) return;
    event.preventDefault();
    router.replace(buildResultsRoute(lab, row.id));
    findRowAnchor(row.id)?.focus();
  }
</script>

<nav aria-label={words.accessibleName}>
  <div class="filters">
    {#if lab === null}<b>{words.allLabs}</b>
    {:else}
      <div class="scope" role="group" aria-label={words.labFilterLabel}>
        <button aria-pressed={!showsAll} onclick={() => onFilter({ showsAllLabs: false, kind })}>
          {words.thisLab}
        </button>
        <button aria-pressed={showsAll} onclick={() => onFilter({ showsAllLabs: true, kind })}>{words.allLabs}</button>
      </div>
    {/if}
    <select
      aria-label={words.kindFilterLabel}
      bind:value={() => kind, (chosen: ResultKind | null) => onFilter({ showsAllLabs: showsAll, kind: chosen })}
    >
      <option value={null}>{words.allKinds}</option>
      {#each kinds as optionKind (optionKind)}<option value={optionKind}>
          {getPluralName(optionKind)}
        </option>{/each}
    </select>
  </div>
  <div class="days" bind:this={listElement}>
    {#each days as [day, dayRows] (day)}
      <h2>{day}</h2>
      <ul>
        {#each dayRows as row (row.id)}
          {@const subtitleParts = [getSingularName(row.kind), row.subject, row.labText].filter((part) => part !== '')}
          <li>
            <a
              href={formatRouteHash(buildResultsRoute(lab, row.id))}
              data-id={row.id}
              aria-current={row.id === shownId ? 'true' : undefined}
              tabindex={row.id === tabStopId ? 0 : -1}
              onkeydown={(event) => onkeydown(event, row)}
            >
              <span class="sign">
                {#if row.mark === null}<Icon icon={resultKindIcons[row.kind]} />{:else}<Mark kind={row.mark} />{/if}
              </span>
              <span class="title"><Unbroken text={row.title} /></span>
              <time>{formatHourAndMinute(row.at)}</time>
              <span class="about"><Unbroken text={subtitleParts.join(' · ')} /></span>
            </a>
          </li>
        {/each}
      </ul>
    {/each}
  </div>
</nav>

<style>
  nav {
    display: grid;
    grid-template-rows: auto minmax(0, 1fr);
    grid-template-columns: minmax(0, 1fr);
    border-right: 1px solid var(--line);
    background: var(--sunken);
  }
  .filters {
    display: flex;
    align-items: center;
    justify-content: space-between;
    padding: 20px 16px 4px 20px;
  }
  .scope {
    display: flex;
    gap: 2px;
    padding: 2px;
    border-radius: 6px;
    background: var(--hover);
  }
  button,
  select {
    border: 0;
    border-radius: var(--r-4);
    color: var(--ink-2);
    font-size: 12px;
    cursor: pointer;
  }
  button {
    height: 24px;
    padding: 0 10px;
    background: none;
  }
  button[aria-pressed='true'] {
    background: var(--surface);
    color: var(--ink);
    font-weight: var(--strong);
    box-shadow: 0 0 0 1px var(--line-2);
  }
  select {
    height: 28px;
    padding: 0 4px;
    background: var(--sunken);
    field-sizing: content;
  }
  select:hover {
    background: var(--hover);
  }
  .days {
    padding-bottom: 12px;
    overflow-y: auto;
    scrollbar-width: thin;
  }
  h2 {
    padding: 14px 20px 4px;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  a {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr) auto;
    gap: 1px 12px;
    margin: 0 8px;
    padding: 10px 12px;
    border-radius: var(--r-8);
    color: var(--ink);
    text-decoration: none;
    overflow-wrap: anywhere;
    outline-offset: -2px;
    scroll-margin: 36px;
  }
  a:hover {
    background: var(--hover);
  }
  .sign {
    display: flex;
    align-items: center;
    height: 20px;
    color: var(--ink-3);
  }
  time,
  .about {
    color: var(--ink-3);
    font-size: 12px;
  }
  .about {
    grid-column: 2 / -1;
    line-height: 16px;
  }
  a[aria-current] {
    background: var(--accent-soft);
  }
  a[aria-current] .title {
    font-weight: var(--strong);
  }
  a[aria-current] :is(time, .about) {
    color: var(--ink-2);
  }
</style>
