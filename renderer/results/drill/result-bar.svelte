<script lang="ts">
  import type { DrillBar } from './result-bars.ts';

  /** A drill's bar in a comparison table: the time until a new leader, then the time until the first good write. */
  interface Props {
    bar: DrillBar;
  }
  let { bar }: Props = $props();
</script>

<span class="bars" aria-hidden="true">
  <b style="width:{String(bar.electionFraction * 100)}%"></b><u style="width:{String(bar.firstWriteFraction * 100)}%"
  ></u>
</span>

<style>
  .bars {
    display: flex;
    height: 8px;
    border-radius: 2px;
    background: var(--hover);
    overflow: hidden;
  }
  b {
    background: var(--accent);
  }
  u {
    background: var(--edge);
  }
</style>
