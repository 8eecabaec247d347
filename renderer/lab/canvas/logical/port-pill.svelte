<script lang="ts">
  import type { WorldPoint } from '../rects.ts';

  /** A workload port of OVN, drawn as a pill at its node in the Cluster view. */
  interface Props {
    name: string;
    /** The text next to the name: an address or a problem. May be empty. */
    detail: string;
    /** In world units, the coordinates of the canvas. */
    centre: WorldPoint;
    /** In world units. */
    maxWidth: number;
    isDown?: boolean;
    /** Whether these are the last known values, because OVN Northbound is unresponsive. */
    isStale?: boolean;
  }
  let { name, detail, centre, maxWidth, isDown = false, isStale = false }: Props = $props();
</script>

<span
  class="pill"
  class:off={isDown}
  class:old={isStale}
  style="left:{centre.x}px;top:{centre.y}px;max-width:{maxWidth}px"
  title="{name} {detail}"
>
  {#if detail === ''}<span class="cut">{name}</span>{:else}<b class="cut">{name}</b><span class="cut">
      {detail}
    </span>{/if}
</span>

<style>
  .pill {
    position: absolute;
    transform: translate(-50%, -50%);
    display: flex;
    gap: 6px;
    align-items: center;
    height: 22px;
    padding: 0 8px;
    border: 1px solid var(--line-2);
    border-radius: 11px;
    background: var(--surface);
    font: 11px/16px var(--mono);
    white-space: nowrap;
    pointer-events: none;
  }
  /* When space is short, truncate the detail before the name. */
  b {
    flex: none;
    max-width: 100%;
  }
  span > span {
    color: var(--ink-3);
  }
  .off {
    border-style: dashed;
  }
  .off b {
    color: var(--ink-2);
  }
  .old {
    background: repeating-linear-gradient(135deg, var(--surface) 0 7px, var(--hover) 7px 8px);
  }
  .old b {
    color: var(--ink-3);
    font-weight: var(--regular);
  }
</style>
