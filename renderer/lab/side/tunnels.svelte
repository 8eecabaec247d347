<script lang="ts">
  import type { TunnelView } from '../../../shared/model/lab.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import { tunnelKey } from '../canvas/wires.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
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
</script>

<Section
  title={words.tunnels}
  note={labWords.node.service.tunnels(tunnels.length - bad.length, tunnels.length)}
  folded={bad.length === 0}
>
  <ul>
    {#each shown.slice(0, most) as tunnel (tunnelKey(tunnel))}
      <li>
        <button onclick={() => lab.selectLink(tunnelKey(tunnel))}>{words.tunnelEnds(tunnel.from, tunnel.to)}</button>
        <span class:c-danger={tunnel.state === 'down'} class:dim={tunnel.state !== 'down'}
          >{tunnel.type} {tunnel.state}</span
        >
      </li>
    {/each}
  </ul>
  {#if shown.length > most}<p class="dim t12">{pageWords.common.numberMore(shown.length - most)}</p>{/if}
</Section>

<style>
  li {
    display: flex;
    gap: 12px;
    align-items: baseline;
    justify-content: space-between;
    min-height: 26px;
    padding: 4px 0;
    font-size: 12px;
    line-height: 16px;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    font: var(--strong) var(--t-12) var(--sans);
    text-align: left;
    cursor: pointer;
  }
  button:hover {
    text-decoration: underline;
  }
</style>
