<script lang="ts">
  import type { TunnelView } from '../../../shared/model/lab-network.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import LinkPanel from '../links/link-panel.svelte';
  import { labWords } from '../words.ts';
  import Facts from './facts.svelte';
  import PanelHead from './panel-head.svelte';
  import Section from './section.svelte';

  /**
   * The side panel for a selected tunnel: its type, state and underlay addresses, and the form that injects a fault
   * between its ends.
   */
  interface Props {
    view: LabView;
    tunnel: TunnelView;
  }
  let { view, tunnel }: Props = $props();

  const lab = getLab();
  const words = labWords.side;
  function getUnderlayAddress(nodeName: string): string {
    const underlayName = view.networks.find(({ role }) => role === 'underlay')?.name;
    const node = view.nodes.find(({ name }) => name === nodeName);
    return node?.addresses.find(({ network }) => network === underlayName)?.address ?? '';
  }
</script>

<PanelHead title={labWords.lab.tunnelEnds(tunnel.from, tunnel.to)} onClose={() => lab.deselect()} />
<Section title={words.tunnel} note={words.testedWithPackets}>
  <Facts
    facts={[
      { name: words.type, value: tunnel.type, plain: true },
      { name: words.state, value: tunnel.state, plain: true },
      { name: tunnel.from, value: getUnderlayAddress(tunnel.from) },
      { name: tunnel.to, value: getUnderlayAddress(tunnel.to) },
    ]}
  />
  <p class="sub">{words.tunnelStateText[tunnel.state]}</p>
</Section>
<LinkPanel from={tunnel.from} to={tunnel.to} />

<style>
  p {
    margin-top: 8px;
  }
</style>
