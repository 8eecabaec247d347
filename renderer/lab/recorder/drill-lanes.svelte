<script lang="ts">
  import type { DrillView, Tick } from '../../../shared/model/drill.ts';
  import { labWords } from '../words.ts';
  import type { RecordWindow } from './window.svelte.ts';

  interface Props {
    view: RecordWindow;
    drill: DrillView;
  }
  let { view, drill }: Props = $props();

  /** Its writes, then its pings. */
  const lanes = $derived.by(() => {
    const { at, writes, canary, path } = drill;
    const shown = (all: readonly Tick[]) =>
      all.flatMap(({ ms, ok }) => {
        if (at === null || ok === null || at + ms < view.from || at + ms > view.to) return [];
        return [{ at: at + ms, ok }];
      });
    const written = {
      title: labWords.drill.ticksLabel(writes.acknowledged, writes.failed),
      ticks: shown(canary.ticks),
    };
    if (path === null) return [written];
    const { from, to, answered, sent } = path;
    return [written, { title: labWords.drill.pings(from, to, answered, sent), ticks: shown(path.ticks) }];
  });
</script>

{#each lanes as lane, index (index)}
  <div class="track" title={lane.title}>
    {#each lane.ticks as tick, index (index)}<i
        class={tick.ok ? 'tick' : 'tick bad'}
        style="left:{view.percent(tick.at)}"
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
