<script lang="ts">
  import type { TunnelView } from '../../../shared/model/lab-network.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import { getTunnelKey } from '../canvas/wires.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Rows from './rows.svelte';
  import Section from './section.svelte';

  /**
   * The side panel's list of the lab's tunnels. If some are not up, it lists only those until the user asks for all.
   */
  interface Props {
    tunnels: readonly TunnelView[];
  }
  let { tunnels }: Props = $props();

  const lab = getLab();
  const words = labWords.lab;
  /** The maximum number of tunnels listed at first. A large lab has more than a thousand. */
  const maxRows = 24;
  const tunnelsNotUp = $derived(tunnels.filter(({ state }) => state !== 'up'));
  /**
   * Whether all tunnels are listed. Keyboard users need the full list, because they cannot select a tunnel anywhere
   * else.
   */
  let showsAll = $state(false);
  const listedTunnels = $derived.by(() => {
    if (showsAll) return [...tunnelsNotUp, ...tunnels.filter(({ state }) => state === 'up')];
    return (tunnelsNotUp.length > 0 ? tunnelsNotUp : tunnels).slice(0, maxRows);
  });
  const rows = $derived(
    listedTunnels.map((tunnel) => ({
      key: getTunnelKey(tunnel),
      title: words.tunnelEnds(tunnel.from, tunnel.to),
      note: `${tunnel.type} ${tunnel.state}`,
      isDown: tunnel.state === 'down',
    })),
  );
</script>

<Section
  title={words.tunnels}
  note={labWords.node.service.tunnels(tunnels)}
  startsCollapsed={tunnelsNotUp.length === 0}
>
  <Rows {rows} onSelect={(key) => lab.selectLink(key)} />
  {#if showsAll || listedTunnels.length < tunnels.length}
    <Button small kind="quiet" aria-expanded={showsAll} onclick={() => (showsAll = !showsAll)}>
      {showsAll ? pageWords.common.showFewer : pageWords.common.showAll(tunnels.length)}
    </Button>
  {/if}
</Section>
