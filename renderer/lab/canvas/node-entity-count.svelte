<script lang="ts">
  import Mark from '../../parts/mark.svelte';
  import type { NodeEntitySummary } from './node-entities.ts';

  /** A badge on a node's tile, with the number of entities (such as instances) that are specific to the node. */
  interface Props {
    entities: NodeEntitySummary;
  }
  let { entities }: Props = $props();
</script>

<!-- Hidden from screen readers, because the tile's accessible name has the same information. -->
<span
  class="holds"
  class:pending={entities.hasPending}
  class:failed={entities.hasFailed}
  class:old={entities.isStale}
  aria-hidden="true"
>
  {#if entities.hasFailed}<Mark kind="warn" size={12} />{/if}{entities.count}
</span>

<style>
  /* Placed at the corner, because the node's name needs the full width. */
  .holds {
    position: absolute;
    right: -6px;
    top: -9px;
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 2px;
    min-width: 18px;
    height: 18px;
    padding: 0 4px;
    border: 1px solid var(--edge);
    border-radius: 9px;
    background: var(--surface);
    color: var(--ink-2);
    font-size: 11px;
    line-height: 16px;
  }
  .pending {
    border-style: dashed;
    background: var(--sunken);
    color: var(--ink);
  }
  .failed {
    border-color: var(--warn-line);
    background: var(--warn-soft);
    color: var(--ink);
  }
  .old {
    color: var(--ink-3);
    background: repeating-linear-gradient(135deg, var(--surface) 0 5px, var(--hover) 5px 6px);
  }
</style>
