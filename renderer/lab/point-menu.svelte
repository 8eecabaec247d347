<script lang="ts">
  import type { MenuEntry, MenuHead } from '../parts/kinds.ts';
  import Menu from '../parts/menu.svelte';

  /** A context menu on the lab screen. It opens at a point instead of below a button. */
  interface Props {
    /** Where the menu opens, in CSS pixels of the window; null while it is closed. */
    position: { readonly x: number; readonly y: number } | null;
    /** The accessible name of the menu. */
    name: string;
    items: readonly MenuEntry[];
    head?: MenuHead | undefined;
    onClose: () => void;
  }
  let { position, name, items, head, onClose }: Props = $props();
</script>

{#if position}
  <div class="point" style="left:{position.x}px;top:{position.y}px">
    <Menu
      {items}
      label={name}
      header={head}
      closesOnTyping
      align="start"
      bind:open={
        () => true,
        (open) => {
          if (!open) onClose();
        }
      }
    >
      {#snippet trigger()}<span></span>{/snippet}
    </Menu>
  </div>
{/if}

<style>
  .point {
    position: fixed;
    z-index: 50;
    height: 0;
    opacity: 0;
    pointer-events: none;
  }
  .point :global(.menu-button) {
    width: 0;
    min-width: 0;
    height: 0;
    padding: 0;
    border: 0;
  }
</style>
