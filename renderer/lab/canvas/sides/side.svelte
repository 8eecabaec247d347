<script lang="ts">
  import type { WritingClient } from '../../../../shared/model/writing.ts';
  import { findForecastDatabase, forecastPartitionSide } from '../../../../shared/verdict/side-forecast.ts';
  import Mark from '../../../parts/mark.svelte';
  import { getLab } from '../../lab-state.svelte.ts';
  import { getSideName } from '../../links/sides.ts';
  import { labWords } from '../../words.ts';
  import type { SideArea } from '../layout.ts';
  import { sideFooterHeights } from '../arrange/rows.ts';
  import { formatRectStyle } from '../rects.ts';
  import { describeClientResults } from './client-results.ts';
  import { partitionWords as words } from './words.ts';

  /**
   * The frame around one side of a partition in the Cluster view. Its footer says whether a client on that side can
   * write and read: as measured by Keep writing if that has a result, otherwise as forecast.
   */
  interface Props {
    area: SideArea;
    index: number;
    /** The Keep writing client on this side, or null if there is none. */
    client: WritingClient | null;
  }
  let { area, index, client }: Props = $props();
  const lab = getLab();

  const title = $derived(labWords.links.sideTitle(getSideName(index)));
  const database = $derived(
    lab.view === null ? undefined : findForecastDatabase(lab.view, lab.recipe?.drills?.database),
  );
  const forecast = $derived(
    lab.view === null || database === undefined ? null : forecastPartitionSide(lab.view, database, area.nodes),
  );
  const measured = $derived(client === null ? null : describeClientResults(client));
  const abilities = $derived(measured ?? forecast);
  /** A side with a single tile has no room for the longest texts on one line. */
  const isNarrow = $derived(area.right - area.left < 280);
  const resultOriginText = $derived(
    measured === null
      ? words.forecastFor(database?.short ?? '', isNarrow)
      : words.measuredOn(client?.node ?? '', isNarrow),
  );
</script>

<div class="frame" class:narrow={isNarrow} role="group" aria-label={title} style={formatRectStyle(area)}>
  <p class="title"><b>{title}</b><span class="dim">{forecast?.roleSummary}</span></p>
  {#if abilities !== null}
    <div class="client" style:height="{area.footerHeight}px">
      <p class="dim t12 cut" title={resultOriginText}>{resultOriginText}</p>
      {#each [abilities.writes, abilities.reads] as { mark, text, reason: why }, position (position)}
        <div class="ability" title={why === '' ? text : `${text}. ${why}`}>
          <Mark kind={mark} size={14} /><b>{text}</b>
          {#if why !== '' && area.footerHeight === sideFooterHeights.roomy}<span class="sub t12">
              {why}
            </span>{/if}
        </div>
      {/each}
    </div>
  {/if}
</div>

<style>
  .frame {
    position: absolute;
    display: flex;
    flex-direction: column;
    justify-content: space-between;
    border: 1px solid var(--line-2);
    border-radius: var(--r-12);
    background: color-mix(in srgb, var(--surface) 55%, var(--sunken));
    pointer-events: none;
  }
  .title {
    display: flex;
    align-items: baseline;
    gap: 8px;
    padding: 9px 16px 0;
  }
  .title b {
    flex: none;
    font-size: 15px;
  }
  .client {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: space-evenly;
    padding: 2px 16px;
    border-top: 1px solid var(--line);
  }
  .ability {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    column-gap: 8px;
    align-items: center;
  }
  /* A client's error can have any length, so the tooltip has the rest. */
  .ability span {
    grid-column: 2;
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
    overflow-wrap: anywhere;
    line-height: 13px;
  }
  .narrow .title {
    align-items: center;
    height: 36px;
    padding: 4px 8px 0 12px;
  }
  .narrow .client {
    padding-inline: 12px 6px;
  }
  .narrow :is(.title span, .ability b) {
    font-size: 12px;
    line-height: 13px;
  }
  .narrow .ability span {
    font-size: 11px;
  }
  [title] {
    pointer-events: auto;
  }
</style>
