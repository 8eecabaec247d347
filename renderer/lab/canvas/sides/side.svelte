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
  const resultOriginText = $derived(
    measured === null ? words.forecastFor(database?.short ?? '') : words.measuredOn(client?.node ?? ''),
  );
</script>

<div class="frame" role="group" aria-label={title} style={formatRectStyle(area)}>
  <p class="title"><b>{title}</b><span class="dim cut" title={forecast?.roleSummary}>{forecast?.roleSummary}</span></p>
  {#if abilities !== null}
    <div class="client" style:height="{area.footerHeight}px">
      <p class="dim t12 cut" title={resultOriginText}>{resultOriginText}</p>
      {#each [abilities.writes, abilities.reads] as { mark, text, reason: why }, position (position)}
        <div class="ability" title={why === '' ? text : `${text}. ${why}`}>
          <Mark kind={mark} size={14} /><b class="cut">{text}</b>
          {#if why !== '' && area.footerHeight === sideFooterHeights.roomy}<span class="sub t12 cut">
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
  .ability span {
    grid-column: 2;
  }
  [title] {
    pointer-events: auto;
  }
</style>
