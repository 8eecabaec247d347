<script lang="ts">
  import type { TunnelView } from '../../../shared/model/lab-network.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import { tunnelKey } from '../canvas/wires.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Rows from './rows.svelte';
  import Section from './section.svelte';

  interface Props {
    tunnels: readonly TunnelView[];
  }
  let { tunnels }: Props = $props();

  const lab = getLab();
  const words = labWords.lab;
  /** A large lab has more than a thousand tunnels. */
  const most = 24;
  const bad = $derived(tunnels.filter(({ state }) => state !== 'up'));
  /** The keyboard has no other way to a tunnel. */
  let showsAll = $state(false);
  const shown = $derived(
    showsAll
      ? [...bad, ...tunnels.filter(({ state }) => state === 'up')]
      : (bad.length > 0 ? bad : tunnels).slice(0, most),
  );
  const rows = $derived(
    shown.map((tunnel) => ({
      key: tunnelKey(tunnel),
      title: words.tunnelEnds(tunnel.from, tunnel.to),
      note: `${tunnel.type} ${tunnel.state}`,
      isDown: tunnel.state === 'down',
    })),
  );
</script>

<Section
  title={words.tunnels}
  note={labWords.node.service.tunnels(tunnels.length - bad.length, tunnels.length)}
  folded={bad.length === 0}
>
  <Rows {rows} onSelect={(key) => lab.selectLink(key)} />
  {#if showsAll || shown.length < tunnels.length}
    <Button small kind="quiet" aria-expanded={showsAll} onclick={() => (showsAll = !showsAll)}>
      {showsAll ? pageWords.common.showFewer : pageWords.common.showAll(tunnels.length)}
    </Button>
  {/if}
</Section>
