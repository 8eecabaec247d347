<script lang="ts">
  import type { CaptureView, SequenceDiagram } from '../../../shared/model/capture.ts';
  import Button from '../../parts/button.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { getCapture } from './capture-state.svelte.ts';
  import FollowEnd from './follow-end.svelte';
  import { LatestResponse } from './latest.svelte.ts';
  import SequenceRow from './sequence-row.svelte';
  import { captureWords } from './words.ts';

  /**
   * The Sequence view of the dock's Capture tab: a sequence diagram of one service's decoded messages, with heartbeats
   * folded by default.
   */
  interface Props {
    capture: CaptureView;
  }
  let { capture }: Props = $props();

  /** The number of rows that are drawn at first, and that each click on the button for earlier messages adds. */
  const pageSize = 200;
  const words = captureWords.sequence;
  const lab = getLab();
  const captureState = getCapture();
  const sequence = new LatestResponse<SequenceDiagram>();
  let chosenService = $state<string | null>(null);
  let foldsHeartbeats = $state(true);
  let isFollowingEnd = $state(true);
  /** The index of the first row, fixed when the user scrolls up. It is ignored while the diagram follows its end. */
  let pinnedRowIndex = $state<number | null>(null);

  const decodedServices = $derived(capture.decoded);
  const service = $derived(chosenService ?? decodedServices[0] ?? null);
  // A party is a sender or receiver, and has a column.
  const { parties, rows, earlier: earlierRowCount } = $derived(sequence.value ?? { parties: [], rows: [], earlier: 0 });
  const firstRowIndex = $derived(isFollowingEnd ? null : pinnedRowIndex);
  let rowCount = $state(pageSize);

  $effect(() => {
    // Fetch again whenever the capture changes.
    void capture.revision;
    if (service === null) return;
    const input = {
      id: capture.id,
      service,
      folds: foldsHeartbeats,
      count: rowCount,
      ...(firstRowIndex === null ? {} : { from: firstRowIndex }),
    };
    sequence.submit(() => lab.client.call('capture.sequence', input));
  });

  function setFollowingEnd(shouldFollow: boolean): void {
    if (!shouldFollow && isFollowingEnd) pinnedRowIndex = earlierRowCount;
    isFollowingEnd = shouldFollow;
  }

  function showEarlier(): void {
    pinnedRowIndex = Math.max(0, earlierRowCount - pageSize);
    isFollowingEnd = false;
    rowCount = Math.min(rowCount + pageSize, 2000);
  }
</script>

{#if service === null}
  <p class="none row sub">
    {capture.conversations.some(({ encrypted }) => encrypted) ? words.encrypted : words.noMessages}
    <Button small onclick={() => (captureState.view = 'traffic')}>{words.showTrafficInstead}</Button>
  </p>
{:else}
  {#if sequence.error !== null}<p class="none c-danger">{sequence.error}</p>{/if}
  <FollowEnd label={words.diagramLabel(service)} bind:isFollowing={() => isFollowingEnd, setFollowingEnd}>
    <div class="diagram" style="--parties:{parties.length}">
      <div class="head">
        <select
          aria-label={captureWords.columns.service}
          bind:value={() => service, (name) => ([chosenService, isFollowingEnd] = [name, true])}
        >
          {#each decodedServices as name (name)}<option value={name}>{name}</option>{/each}
        </select>
        <div class="parties">
          {#each parties as party (party)}<b class="cut" title={party}>{party}</b>{/each}
        </div>
        <label>
          <input
            type="checkbox"
            bind:checked={
              () => !foldsHeartbeats,
              (showsHeartbeats) => ([foldsHeartbeats, isFollowingEnd] = [!showsHeartbeats, true])
            }
          />
          {words.showHeartbeats}
        </label>
      </div>
      {#if earlierRowCount > 0}<p class="none">
          <Button small onclick={showEarlier}>{words.showEarlier(earlierRowCount)}</Button>
        </p>{/if}
      <ol>
        {#each rows as row, index (earlierRowCount + index)}
          <SequenceRow {row} previousRow={rows[index - 1]} {parties} firstPacketMicros={capture.firstMicros} />
        {/each}
      </ol>
    </div>
  </FollowEnd>
{/if}

<style>
  .diagram {
    /* The lanes shrink before the text does, because the text has the terms and the votes. */
    --lane: clamp(72px, calc((100cqw - 344px) / max(var(--parties), 1)), 120px);
    --columns: 120px calc(var(--parties) * var(--lane)) minmax(184px, 1fr);
    min-width: min-content;
    padding-bottom: 4px;
  }
  .head {
    position: sticky;
    top: 0;
    z-index: 1;
    display: grid;
    grid-template-columns: var(--columns);
    align-items: center;
    height: 28px;
    padding: 0 8px 0 16px;
    background: var(--term-bg);
    box-shadow: 0 1px 0 var(--line);
  }
  select {
    justify-self: start;
    max-width: 100%;
    height: 24px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    font-size: 12px;
  }
  .parties {
    display: flex;
  }
  .parties b {
    width: var(--lane);
    text-align: center;
  }
  label {
    display: flex;
    align-items: center;
    gap: 6px;
    color: var(--ink-2);
  }
  input {
    margin: 0;
    accent-color: var(--accent);
  }
  .none {
    flex-wrap: wrap;
    padding: 8px 16px;
  }
</style>
