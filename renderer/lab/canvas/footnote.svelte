<script lang="ts">
  import { capitaliseFirstLetter } from '../../lib/format.ts';
  import { formatTunnelCounts } from '../words/tunnels.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import ClientNode from './client/client-node.svelte';
  import { hasLogicalNetwork } from './logical/logical.ts';
  import LogicalSummary from './logical/summary.svelte';
  import { listBusNetworks } from './wires.ts';

  // The lab's networks and tunnels in words, beside the controls of the canvas. Their layers draw them.
  const lab = getLab();
  const canvas = getCanvas();
  /** The client nodes for which there is no room among the nodes. */
  const unplacedClients = $derived(
    (lab.view?.clients ?? []).filter(({ name }) => !canvas.clientNodes.some((placed) => placed.name === name)),
  );
  const tunnels = $derived(lab.view?.tunnels ?? []);
  const tunnelSummary = $derived.by(() => {
    const [first] = tunnels;
    return first === undefined ? [] : [`${capitaliseFirstLetter(first.type)}: ${formatTunnelCounts(tunnels)}`];
  });
  const networks = $derived(listBusNetworks(lab.view?.networks ?? []).map(({ title, subnet }) => `${title} ${subnet}`));
  const showsLogicalNetwork = $derived(
    lab.layers.logical && lab.view !== null && lab.view.concealed !== true && hasLogicalNetwork(lab.view),
  );
</script>

{#each unplacedClients as client (client.name)}<div class="client"><ClientNode {client} isCompact /></div>{/each}
<div class="footnote dim t12">
  <p class="cut" title={[...networks, ...tunnelSummary].join(' · ')}>
    {#each [...networks, ...tunnelSummary] as text, index (index)}<span>{text}</span>{/each}
  </p>
  {#if showsLogicalNetwork}<LogicalSummary />{/if}
</div>

<style>
  .client {
    flex: 0 1 96px;
    min-width: 48px;
    height: 28px;
  }
  .footnote {
    container: footnote / inline-size;
    display: flex;
    flex: 1;
    flex-direction: column;
    align-items: end;
    justify-content: center;
    height: 28px;
  }
  .footnote > :global(p) {
    flex: none;
    max-width: 100%;
    background: var(--sunken);
    pointer-events: auto;
  }
  span + span {
    margin-left: 16px;
  }
  @container footnote (max-width: 380px) {
    span:not(:last-child) {
      display: none;
    }
  }
  @container footnote (max-width: 200px) {
    .footnote > :global(p) {
      display: none !important;
    }
  }
</style>
