<script lang="ts">
  import Radar from '@lucide/svelte/icons/radar';
  import Button from '../../parts/button.svelte';
  import { getCapture } from './capture-state.svelte.ts';
  import { captureWords as words } from './words.ts';

  interface Props {
    /** What they send to each other is captured. */
    nodes: readonly string[];
  }
  let { nodes }: Props = $props();

  const captures = getCapture();
  const open = () => captures.open({ nodes: [...nodes], link: true });
</script>

<Button small icon={Radar} onclick={open}>{words.item}</Button>
