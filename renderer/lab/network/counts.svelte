<script lang="ts">
  import KindIcon from './kind-icon.svelte';
  import type { IndexedNetwork } from './objects.ts';
  import { summarisePortProblems } from './status.ts';
  import { networkWords as words } from './words.ts';

  /** The numbers of logical routers, switches and ports that the Network view shows. */
  interface Props {
    network: IndexedNetwork;
  }
  let { network }: Props = $props();

  /** The switch ports to count. Ports that are drawn as a connection to another switch or router are left out. */
  const ports = $derived(network.switches.flatMap((one) => one.ports.filter(({ id }) => !network.peers.has(id))));
  const portsText = $derived([words.ports(ports.length), summarisePortProblems(ports).text].filter(Boolean).join(', '));
</script>

<p class="counts">
  <span><KindIcon name="router" />{words.routers(network.routers.length)}</span>
  <span><KindIcon name="switch" />{words.switches(network.switches.length)}</span>
  <span class="ports"><KindIcon name="port" /><span class="cut">{portsText}</span></span>
</p>

<style>
  .counts {
    position: absolute;
    right: 16px;
    bottom: 12px;
    z-index: 6;
    display: flex;
    gap: 14px;
    max-width: calc(100% - 290px);
    padding: 5px 10px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink-2);
    font: var(--t-12) var(--sans);
    white-space: nowrap;
  }
  .counts > span {
    display: flex;
    gap: 5px;
    align-items: center;
  }
  .ports {
    min-width: 0;
  }
  @container network (max-width: 620px) {
    .counts {
      display: none;
    }
  }
</style>
