<script lang="ts">
  import type { TunnelView } from '../../../shared/model/lab.ts';
  import { words as pageWords } from '../../lib/words.ts';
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
  const shown = $derived(bad.length > 0 ? bad : tunnels);
  const rows = $derived(
    shown.slice(0, most).map((tunnel) => ({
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
  {#if shown.length > most}<p class="dim t12">{pageWords.common.numberMore(shown.length - most)}</p>{/if}
</Section>
