<script lang="ts">
  import { getCanvas } from '../canvas-state.svelte.ts';
  import type { WorldPoint } from '../layout.ts';

  /** A workload port of OVN, drawn as a pill below its node in the Cluster view. */
  interface Props {
    name: string;
    /** The text next to the name: an address or a problem. May be empty. */
    state: string;
    /** The pill's centre, in world units. */
    place: WorldPoint;
    /** Maximum width in world units. */
    room: number;
    /** Whether the port is down. */
    off?: boolean;
    /** Whether these are the last known values, because OVN Northbound is unresponsive. */
    old?: boolean;
  }
  let { name, state, place, room, off = false, old = false }: Props = $props();
  const canvas = getCanvas();
  const maxWidthPx = $derived(room / canvas.contentScale);
</script>

<span
  class="pill"
  class:off
  class:old
  style="left:{place.x}px;top:{place.y}px;max-width:{maxWidthPx}px"
  title="{name} {state}"
>
  {#if state === ''}<span class="cut">{name}</span>{:else}<b class="cut">{name}</b><span class="cut">{state}</span>{/if}
</span>

<style>
  .pill {
    position: absolute;
    transform: translate(-50%, -50%) scale(var(--inverse));
    display: flex;
    gap: 6px;
    align-items: center;
    height: 22px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: 11px;
    background: var(--surface);
    font: 12px/16px var(--mono);
    white-space: nowrap;
    pointer-events: none;
  }
  /* When space is short, truncate the state before the name. */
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
