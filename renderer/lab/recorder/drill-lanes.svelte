<script lang="ts">
  import type { DrillView, DrillSample } from '../../../shared/model/drill.ts';
  import { getTickTime } from '../drill/drill-text.ts';
  import { labWords } from '../words.ts';
  import type { RecorderWindow } from './window.svelte.ts';

  /** The flight recorder's lanes for a drill. They have a tick for each write of the canary, and for each ping. */
  interface Props {
    timeWindow: RecorderWindow;
    drill: DrillView;
  }
  let { timeWindow, drill }: Props = $props();

  /** The lane of the writes, then that of the pings if the drill sends any. */
  const lanes = $derived.by(() => {
    const { at: faultAt, writes, canary, path: pings } = drill;
    const listVisibleTicks = (samples: readonly DrillSample[]) =>
      samples.flatMap((sample) => {
        const isUnanswered = sample.ok === null;
        if (faultAt === null || isUnanswered) return [];
        const at = faultAt + getTickTime(sample);
        return at < timeWindow.from || at > timeWindow.to ? [] : [{ at, ok: sample.ok }];
      });
    const writeLane = {
      title: labWords.drill.canarySummary(writes.acknowledged, writes.failed),
      ticks: listVisibleTicks(canary.ticks),
    };
    if (pings === null) return [writeLane];
    const { from, to, answered, sent } = pings;
    return [writeLane, { title: labWords.drill.pings(from, to, answered, sent), ticks: listVisibleTicks(pings.ticks) }];
  });
</script>

{#each lanes as lane, index (index)}
  <div class="track" title={lane.title}>
    {#each lane.ticks as tick, index (index)}<i
        class={tick.ok ? 'tick' : 'tick bad'}
        style="left:{timeWindow.toPercent(tick.at)}"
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
