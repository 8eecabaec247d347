<script lang="ts">
  import type { DrillView, DrillSample } from '../../../shared/model/drill.ts';
  import { labWords } from '../words.ts';
  import type { RecorderWindow } from './window.svelte.ts';

  /**
   * The flight recorder's lanes (the rows of its timeline) for a drill: a tick for each write of its canary, and for
   * each ping.
   */
  interface Props {
    view: RecorderWindow;
    drill: DrillView;
  }
  let { view, drill }: Props = $props();

  /** The lane of the writes, then that of the pings if the drill sends any. */
  const lanes = $derived.by(() => {
    const { at: faultAt, writes, canary, path: pings } = drill;
    const listVisible = (ticks: readonly DrillSample[]) =>
      ticks.flatMap(({ ms, ok }) => {
        if (faultAt === null || ok === null || faultAt + ms < view.from || faultAt + ms > view.to) return [];
        return [{ at: faultAt + ms, ok }];
      });
    const writeLane = {
      title: labWords.drill.ticksLabel(writes.acknowledged, writes.failed),
      ticks: listVisible(canary.ticks),
    };
    if (pings === null) return [writeLane];
    const { from, to, answered, sent } = pings;
    return [writeLane, { title: labWords.drill.pings(from, to, answered, sent), ticks: listVisible(pings.ticks) }];
  });
</script>

{#each lanes as lane, index (index)}
  <div class="track" title={lane.title}>
    {#each lane.ticks as tick, index (index)}<i
        class={tick.ok ? 'tick' : 'tick bad'}
        style="left:{view.toPercent(tick.at)}"
      ></i>{/each}
  </div>
{/each}

<style>
  .track {
    position: relative;
    height: 22px;
  }
  .tick {
    position: absolute;
    top: 6px;
    width: 2px;
    height: 10px;
    margin-left: -1px;
    border-radius: 1px;
    background: var(--ink-3);
  }
  .tick.bad {
    top: 8px;
    width: 7px;
    height: 7px;
    margin-left: -3.5px;
    background:
      linear-gradient(45deg, transparent 42%, var(--danger) 42% 58%, transparent 58%),
      linear-gradient(-45deg, transparent 42%, var(--danger) 42% 58%, transparent 58%);
  }
</style>
