<script lang="ts">
  import { networkIconPaths, type NetworkIconName } from './picture/shapes.ts';

  /** The icon for a kind of object in the Network view, such as a router, a switch or a port. */
  interface Props {
    name: NetworkIconName;
  }
  let { name }: Props = $props();
</script>

<svg width="14" height="14" viewBox="0 0 16 16" aria-hidden="true"><path d={networkIconPaths[name]} /></svg>

<style>
  svg {
    flex: none;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.5;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
</style>
