<script lang="ts">
  import Radar from '@lucide/svelte/icons/radar';
  import Button from '../../parts/button.svelte';
  import { getCapture } from './capture-state.svelte.ts';
  import { captureWords as words } from './words.ts';

  /** A button that opens the packet capture dialog, preset to the traffic between some nodes. */
  interface Props {
    /** The nodes whose traffic with each other is captured. */
    nodes: readonly string[];
  }
  let { nodes }: Props = $props();

  const captures = getCapture();
  const open = () => captures.openDialog({ nodes: [...nodes], link: true });
</script>

<Button small icon={Radar} onclick={open}>{words.openDialog}</Button>
