<script lang="ts">
  import Mark from '../../parts/mark.svelte';
  import { getCanvas } from './canvas-state.svelte.ts';

  interface Props {
    name: string;
    detail: string;
    /** In world units. */
    left: number;
    width: number;
    y: number;
    /** Where the lines of the nodes end, in world units. */
    dots?: readonly { readonly node: string; readonly x: number }[];
    pending?: boolean;
    /** It has failed. */
    failed?: boolean;
    /** These are the last known values. */
    old?: boolean;
  }
  let { name, detail, left, width, y, dots = [], pending = false, failed = false, old = false }: Props = $props();
  const canvas = getCanvas();
</script>

<span class="bar" class:pending class:failed class:old style="left:{left}px;top:{y}px;width:{width}px">
  <span class="in" style="width:{width / canvas.inverse}px" title="{name} · {detail}">
    {#if failed}<Mark kind="warn" size={14} />{/if}
    <b class="cut">{name}</b><span class="what cut">{detail}</span>
  </span>
  {#each dots as dot (dot.node)}<i class="dot" style="left:{dot.x - left}px"></i>{/each}
</span>

<style>
  .bar {
    position: absolute;
    height: 0;
    pointer-events: none;
    white-space: nowrap;
  }
  .in {
    position: absolute;
    left: 0;
    top: 0;
    transform: scale(var(--inverse)) translate(0, -50%);
    transform-origin: 0 0;
    display: flex;
    align-items: center;
    gap: 10px;
    height: 24px;
    padding: 0 12px;
    border: 1.5px solid var(--edge);
    border-radius: 12px;
    background: var(--surface);
    font-size: 12px;
  }
  .in > :global(svg) {
    flex: none;
    margin-right: -4px;
  }
  b {
    flex: none;
    max-width: 45%;
  }
  .what {
    color: var(--ink-3);
  }
  .dot {
    position: absolute;
    top: 0;
    width: 8px;
    height: 8px;
    border: 1.5px solid var(--surface);
    border-radius: 50%;
    background: var(--edge);
    transform: scale(var(--inverse)) translate(-50%, -16px);
    transform-origin: 0 0;
  }
  .pending .in {
    border-style: dashed;
    background: var(--sunken);
  }
  .pending .dot {
    background: var(--sunken);
    border-color: var(--edge);
  }
  .pending .what,
  .failed .what {
    color: var(--ink);
  }
  .failed .in {
    border-color: var(--warn-line);
  }
  .old b {
    color: var(--ink-3);
    font-weight: var(--regular);
  }
  .old .in {
    background: repeating-linear-gradient(135deg, var(--surface) 0 7px, var(--hover) 7px 8px);
  }
</style>
