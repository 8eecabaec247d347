<script lang="ts">
  import type { DrillView, Tick } from '../../../shared/model/drill.ts';
  import { labWords } from '../words.ts';
  import { seconds } from './drill-text.ts';

  interface Props {
    drill: DrillView;
  }
  let { drill }: Props = $props();

  const words = labWords.drill;
  const ticks = $derived(drill.canary.ticks);
  /** The axis goes from the first write to the last. */
  const from = $derived(Math.min(-1000, ticks[0]?.ms ?? 0));
  const to = $derived(Math.max(2000, ticks.at(-1)?.ms ?? 0));
  const percent = (ms: number): string => `${String(((ms - from) / (to - from)) * 100)}%`;
  const kind = ({ ok }: Tick): string => (ok === null ? 'waits' : ok ? 'good' : 'bad');
  const end = $derived(drill.laps.find(({ id }) => id === 'first-write')?.ms ?? null);
  /** Its time would overlap with the one at the end of the axis. */
  const isLate = $derived(end !== null && (end - from) / (to - from) > 0.8);
</script>

<div
  class="axis"
  role="img"
  aria-label={words.ticksLabel(drill.writes.acknowledged, drill.writes.failed)}
  title={words.ticksLabel(drill.writes.acknowledged, drill.writes.failed)}
>
  {#if drill.at !== null}<i class="fault" style="left:{percent(0)}"></i>{/if}
  {#each ticks as tick, index (index)}<i class={kind(tick)} style="left:{percent(tick.ms)}"></i>{/each}
</div>
<p class="t11 dim">
  <span>{seconds(from)}</span>
  {#if end !== null}<span class="end" class:late={isLate} style="left:{percent(end)}">{seconds(end)}</span>{/if}
  {#if !isLate}<span>{seconds(to)}</span>{/if}
</p>

<style>
  .axis {
    position: relative;
    height: 20px;
    border-radius: var(--r-4);
    background: var(--sunken);
    overflow: hidden;
  }
  i {
    position: absolute;
    top: 5px;
    width: 2px;
    height: 10px;
    margin-left: -1px;
    border-radius: 1px;
    background: var(--ink-3);
  }
  .waits {
    background: none;
    border: 1px dotted var(--ink-3);
  }
  /* A cross, so that it can be recognised without colour. */
  .bad {
    width: 7px;
    height: 7px;
    top: 6px;
    margin-left: -3.5px;
    background:
      linear-gradient(45deg, transparent 42%, var(--danger) 42% 58%, transparent 58%),
      linear-gradient(-45deg, transparent 42%, var(--danger) 42% 58%, transparent 58%);
  }
  .fault {
    top: 0;
    bottom: 0;
    width: 0;
    height: auto;
    border-left: 1.5px solid var(--danger);
    background: none;
  }
  p {
    display: flex;
    justify-content: space-between;
    margin-top: 2px;
    position: relative;
  }
  .end {
    position: absolute;
    transform: translateX(-50%);
    white-space: nowrap;
  }
  .late {
    transform: translateX(-100%);
  }
</style>
