<script lang="ts">
  import Mark from '../../parts/mark.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import type { EntityChipModel } from './entities.ts';
  import { handleRovingKey } from './roving.ts';

  /**
   * A button that selects one object of the product, such as an LXD instance. The chips are in a panel below the nodes.
   */
  interface Props {
    chip: EntityChipModel;
    /** Whether the chip shows the last known values, because their source is unresponsive. */
    isStale: boolean;
    /** Whether this is the one chip in the panel that Tab reaches. The arrow keys reach the others. */
    isTabStop: boolean;
  }
  let { chip, isStale, isTabStop }: Props = $props();
  const lab = getLab();
</script>

<button
  class={['entity', { pending: chip.pending, failed: chip.failed, old: isStale }]}
  title="{chip.name} {chip.detail}"
  aria-pressed={lab.selectedEntityKey === chip.key}
  tabindex={isTabStop ? 0 : -1}
  onkeydown={handleRovingKey}
  onclick={(event) => {
    event.stopPropagation();
    lab.selectEntity(chip.key);
  }}
>
  {#if chip.failed}<Mark kind="warn" size={14} />{/if}
  <b class="cut">{chip.name}</b>
  <span class="cut">{chip.detail}</span>
</button>

<style>
  .entity {
    display: flex;
    align-items: center;
    gap: 8px;
    height: 24px;
    padding: 0 10px;
    border: 1px solid var(--line-2);
    border-radius: 12px;
    background: var(--surface);
    font: 12px/16px var(--sans);
    cursor: pointer;
    outline-offset: -2px;
  }
  .entity > :global(svg) {
    flex: none;
  }
  /* When space is short, truncate the detail before the name. */
  b {
    flex: none;
    max-width: 70%;
  }
  span {
    color: var(--ink-3);
  }
  .pending {
    border-style: dashed;
    background: var(--sunken);
  }
  .failed {
    border-color: var(--warn-line);
  }
  :is(.pending, .failed) span {
    color: var(--ink);
  }
  .old {
    background: repeating-linear-gradient(135deg, var(--surface) 0 7px, var(--hover) 7px 8px);
  }
  .old b {
    color: var(--ink-3);
    font-weight: var(--regular);
  }
  .entity:hover {
    background: var(--hover);
  }
  .entity[aria-pressed='true'] {
    border-color: var(--accent);
    background: var(--accent-soft);
  }
</style>
