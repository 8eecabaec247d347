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
    link: TunnelView;
  }
  let { view, link }: Props = $props();

  const lab = getLab();
  const words = labWords.side;
  function getUnderlayAddress(name: string): string {
    const underlay = view.networks.find((one) => one.role === 'underlay')?.name;
    const node = view.nodes.find((one) => one.name === name);
    return node?.addresses.find((one) => one.network === underlay)?.address ?? '';
  }
</script>

<PanelHead title={labWords.lab.tunnelEnds(link.from, link.to)} onClose={() => lab.deselect()} />
<Section title={words.tunnel} note={words.tested}>
  <Facts
    facts={[
      { name: words.type, value: link.type, plain: true },
      { name: words.state, value: link.state, plain: true },
      { name: link.from, value: getUnderlayAddress(link.from) },
      { name: link.to, value: getUnderlayAddress(link.to) },
    ]}
  />
  <p class="sub">{words.link[link.state]}</p>
</Section>
<LinkPanel from={link.from} to={link.to} />

<style>
  p {
    margin-top: 8px;
  }
</style>
