<script lang="ts">
  import { getRowTitle } from '../../../shared/network/network.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import KindIcon from './kind-icon.svelte';
  import { getNetwork } from './network-state.svelte.ts';
  import { getNorthboundRow, type IndexedNetwork, type NetworkObject } from './objects.ts';
  import { getPortStatus, summarisePortProblems } from './status.ts';
  import { networkWords as words } from './words.ts';

  /** The Network view as a list instead of a diagram: all switches and routers, or the results of the search. */
  interface Props {
    shownNetwork: IndexedNetwork;
    /** The height of the notes above the list, in CSS pixels. */
    notesHeightPx: number;
  }
  let { shownNetwork, notesHeightPx }: Props = $props();

  /** The maximum number of rows shown. More would make each update of a large network slow. */
  const maxRows = 200;
  const topMarginPx = 48;
  const lab = getLab();
  const networkState = getNetwork();
  /** Without a query, the switches and routers, but not their ports. */
  const objects = $derived(
    networkState.searchQuery.trim() === ''
      ? [...shownNetwork.objects.values()].filter(({ port }) => port === null)
      : networkState.searchResults.flatMap((id) => shownNetwork.objects.get(id) ?? []),
  );

  /** Lists the texts beside the name of a port, switch or router. */
  function listDetails(object: NetworkObject): readonly string[] {
    // `owner` is the switch or router of a port, or else the object itself.
    const { kind, owner, port } = object;
    if (object.port !== null) {
      const addresses = object.kind === 'switch' ? object.port.ips : object.port.networks;
      return [getRowTitle(owner), ...addresses, getPortStatus(shownNetwork, object).text];
    }
    const portCountText = words.ports(owner.ports.length);
    return kind === 'switch' && port === null
      ? [...owner.subnets, portCountText, summarisePortProblems(owner.ports).text]
      : [portCountText];
  }
</script>

<div class="list" style="top:{topMarginPx + notesHeightPx}px">
  <ul aria-label={words.view.listLabel}>
    {#each objects.slice(0, maxRows) as object (getNorthboundRow(object).id)}
      {@const row = getNorthboundRow(object)}
      <li>
        <button aria-pressed={lab.selectedObjectId === row.id} onclick={() => networkState.select(row.id)}>
          <KindIcon name={object.port === null ? object.kind : 'port'} />
          <b class="cut">{getRowTitle(row)}</b>
          <span class="cut sub">{listDetails(object).filter(Boolean).join(' · ')}</span>
        </button>
      </li>
    {/each}
  </ul>
  {#if objects.length > maxRows}<p>{words.view.listTruncated(maxRows, objects.length)}</p>{/if}
  {#if objects.length === 0}<p>{words.search.noMatches}</p>{/if}
</div>

<style>
  .list {
    position: absolute;
    inset: 48px 16px 48px;
    overflow-y: auto;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  button {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr) minmax(0, 2fr);
    gap: 8px;
    align-items: center;
    width: 100%;
    height: 28px;
    padding: 0 12px;
    border: 0;
    border-bottom: 1px solid var(--line);
    background: none;
    font-size: 12px;
    text-align: left;
    outline-offset: -2px;
    cursor: pointer;
  }
  button:hover {
    background: var(--hover);
  }
  button[aria-pressed='true'] {
    background: var(--accent-soft);
  }
  p {
    padding: 6px 12px;
    color: var(--ink-2);
    font-size: 12px;
  }
</style>
