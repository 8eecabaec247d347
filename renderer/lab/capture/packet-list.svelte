<script lang="ts">
  import type { CaptureView, PacketRow } from '../../../shared/model/capture.ts';
  import { ackText } from '../../../shared/model/capture.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import FollowEnd from './follow-end.svelte';
  import { LatestResponse } from './latest.svelte.ts';
  import { captureWords as words, formatSinceFirstPacket } from './words.ts';

  /** The Packets view of the dock's Capture tab: a virtualised table with one row per captured packet. */
  interface Props {
    capture: CaptureView;
  }
  let { capture }: Props = $props();

  const rowHeightPx = 20;
  /** Only the visible rows are fetched and drawn, plus this many at each end. */
  const overscanRows = 20;
  const columns = ['number', 'time', 'from', 'to', 'service', 'bytes', 'text'] as const;
  const lab = getLab();
  const page = new LatestResponse<{ readonly rows: readonly PacketRow[]; readonly total: number }>();
  let isFollowingEnd = $state(true);
  let scrollTopPx = $state(0);
  let viewportHeightPx = $state(0);

  const packetCount = $derived(capture.packets);
  const rowsPerPage = $derived(Math.min(500, Math.ceil(viewportHeightPx / rowHeightPx) + 2 * overscanRows));
  const firstRowIndex = $derived(
    Math.max(0, isFollowingEnd ? packetCount - rowsPerPage : Math.floor(scrollTopPx / rowHeightPx) - overscanRows),
  );

  $effect(() => {
    const request = {
      id: capture.id,
      from: firstRowIndex,
      count: Math.min(rowsPerPage, packetCount - firstRowIndex),
    };
    const total = packetCount;
    if (request.count > 0)
      page.submit(async () => ({ rows: await lab.client.call('capture.packets', request), total }));
  });
  // Take the total from the fetched page, so that the list grows together with its rows and its end is never blank.
  const { rows, total } = $derived(page.value ?? { rows: [], total: 0 });
  const longestEndpointChars = $derived(
    Math.max(7, ...capture.conversations.flatMap((one) => [one.from.length, one.to.length])),
  );
</script>

{#if page.error !== null}<p class="error c-danger">{page.error}</p>{/if}
<FollowEnd
  label={words.views.packets}
  bind:isFollowing={isFollowingEnd}
  bind:scrollOffset={scrollTopPx}
  bind:visibleHeight={viewportHeightPx}
>
  <div
    role="table"
    aria-label={words.views.packets}
    aria-rowcount={total + 1}
    style="--name:{Math.min(longestEndpointChars, 15)}ch"
  >
    <div class="line head" role="row" aria-rowindex={1}>
      {#each columns as column (column)}<span role="columnheader" class={column}>{words.columns[column]}</span>{/each}
    </div>
    <div
      role="rowgroup"
      style:height="{total * rowHeightPx}px"
      style:padding-top="{((rows[0]?.number ?? 1) - 1) * rowHeightPx}px"
    >
      {#each rows as row (row.number)}
        <div class="line" role="row" aria-rowindex={row.number + 1}>
          <span role="cell" class="number dim">{row.number}</span>
          <span role="cell" class="time dim">{formatSinceFirstPacket(row.micros, capture.firstMicros)}</span>
          <span role="cell" class="cut" title={row.from}>{row.from}</span>
          <span role="cell" class="cut" title={row.to}>{row.to}</span>
          <span role="cell" class="cut" title="{row.service}, {row.network}">{row.service}</span>
          <span role="cell" class="bytes dim">{row.bytes}</span>
          <span role="cell" class="cut" class:dim={row.text === ackText} title={row.text}>{row.text}</span>
        </div>
      {/each}
    </div>
  </div>
</FollowEnd>

<style>
  [role='table'] {
    min-width: calc(76ch + 2 * var(--name));
    color: var(--term-ink);
    font: 12px/20px var(--mono);
  }
  .line {
    display: grid;
    grid-template-columns: 6ch 9ch var(--name) var(--name) 10ch 6ch minmax(0, 1fr);
    column-gap: 1.5ch;
    height: 20px;
    padding: 0 16px 0 8px;
  }
  .head {
    position: sticky;
    top: 0;
    background: var(--term-bg);
    box-shadow: 0 1px 0 var(--line);
    color: var(--ink-3);
  }
  .head span {
    font-family: var(--sans);
  }
  .number,
  .time,
  .bytes {
    text-align: right;
  }
  .error {
    padding: 4px 16px;
  }
</style>
