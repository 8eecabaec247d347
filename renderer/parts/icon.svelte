<script lang="ts">
  import type { LucideIcon } from '@lucide/svelte';

  /** A decorative icon with the app's stroke width. */
  interface Props {
    /** A Lucide icon, imported by its own path: `import Copy from '@lucide/svelte/icons/copy'`. */
    icon: LucideIcon;
    /** The size in pixels. */
    size?: number;
  }
  let { icon: Drawing, size = 16 }: Props = $props();
</script>

<Drawing {size} strokeWidth={size <= 14 ? 1.9 : 1.75} aria-hidden="true" class="icon" />

<style>
  :global(.icon) {
    flex: none;
    display: block;
  }
</style>
