<script lang="ts">
  import List from '@lucide/svelte/icons/list';
  import { SvelteFlowProvider } from '@xyflow/svelte';
  import { onMount } from 'svelte';
  import Button from '../../parts/button.svelte';
  import Empty from '../../parts/empty.svelte';
  import Mark from '../../parts/mark.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { formatFirstSwitchCommand } from './commands.ts';
  import Counts from './counts.svelte';
  import { getNetwork } from './network-state.svelte.ts';
  import ObjectList from './object-list.svelte';
  import { DiagramLayoutState } from './picture/diagram-layout-state.svelte.ts';
  import { buildNetworkDiagram } from './picture/diagram.ts';
  import { maxDiagramSize } from './picture/layout.ts';
  import Picture from './picture/picture.svelte';
  import SearchBox from './search-box.svelte';
  import { networkWords } from './words.ts';

  // The Network view of an OVN lab: a diagram of the logical switches, routers and ports, with a search box. It shows a
  // list instead if the user prefers that, or if the network is too large or cannot be laid out.
  const lab = getLab();
  const networkState = getNetwork();
  const words = networkWords.view;
  onMount(networkState.requestNetwork);

  let wantsList = $state(false);
  const shownNetwork = $derived(networkState.shown);
  const switchAndRouterCount = $derived(
    shownNetwork === null ? 0 : shownNetwork.switches.length + shownNetwork.routers.length,
  );
  const connectionCount = $derived(shownNetwork?.connections.length ?? 0);
  const isTooLarge = $derived(
    switchAndRouterCount > maxDiagramSize.switchesAndRouters || connectionCount > maxDiagramSize.connections,
  );
  const diagram = $derived(
    shownNetwork === null || isTooLarge || wantsList
      ? null
      : buildNetworkDiagram(shownNetwork, {
          trace: networkState.isPast ? null : networkState.trace.upToDateTrace,
          searchMatchIds: networkState.searchResults,
          selectedId: lab.selectedObjectId,
        }),
  );
  const diagramLayout = new DiagramLayoutState(networkState.elk, () => diagram);
  $effect(diagramLayout.trackDiagram);

  const cannotDrawDiagram = $derived(isTooLarge || diagramLayout.failure !== null);
  /** The warnings above the diagram: that a database is unresponsive, and that the network is too large to draw. */
  const warningNotes = $derived.by(() => {
    if (shownNetwork === null) return [];
    const unresponsiveNote = !shownNetwork.northbound.answers
      ? words.northboundUnresponsive
      : words.southboundUnresponsive;
    return [
      ...(shownNetwork.northbound.answers && shownNetwork.southbound.answers ? [] : [unresponsiveNote]),
      ...(isTooLarge ? [words.tooLarge(maxDiagramSize.switchesAndRouters, maxDiagramSize.connections)] : []),
    ];
  });
  const noNetworkReason = $derived(
    networkState.error?.message ?? (networkState.isPast ? words.notRecorded : words.noResponseYet),
  );
  const isNetworkUnavailable = $derived(
    networkState.isPast || networkState.error !== null || lab.liveView?.logical.nb.answers === false,
  );
  const hasLabView = $derived(lab.pastViews.noViewReason === '');
  let notesHeightPx = $state(0);
</script>

{#snippet listButton()}
  <Button icon={List} name={words.showAsList} aria-pressed={wantsList} onclick={() => (wantsList = !wantsList)} />
{/snippet}

<!-- If nothing was recorded at the selected past time, this stays empty, and past-banner.svelte explains why. -->
<div class="network" role="group" aria-label={words.name}>
  {#if hasLabView}
    {#if switchAndRouterCount > 0}<SearchBox />{/if}
    <div class="notes" role="status" bind:clientHeight={notesHeightPx}>
      {#each warningNotes as note (note)}<p><Mark kind="warn" size={14} />{note}</p>{/each}
      {#if diagramLayout.failure !== null}
        <p>
          <Mark kind="warn" size={14} />{words.layoutFailed(diagramLayout.failure)}
          <Button small onclick={() => diagramLayout.retry()}>{words.retry}</Button>
        </p>
      {/if}
    </div>
    {#if shownNetwork === null}
      <div class="middle">
        {#if isNetworkUnavailable}
          <Empty title={words.unknownNetworkTitle} text={noNetworkReason} />
        {:else}<p class="sub">{words.loading}</p>{/if}
      </div>
    {:else if switchAndRouterCount === 0}
      <div class="middle">
        <Empty title={words.emptyNetworkTitle} text={words.emptyHint(formatFirstSwitchCommand(lab.recipe))} />
      </div>
    {:else}
      {#if wantsList || cannotDrawDiagram}
        <ObjectList {shownNetwork} {notesHeightPx} />
        {#if !cannotDrawDiagram}<div class="tools">{@render listButton()}</div>{/if}
      {:else if diagramLayout.picture === null}
        <div class="middle"><p class="sub">{words.arranging}</p></div>
      {:else}
        <SvelteFlowProvider>
          <Picture picture={diagramLayout.picture} coveredTopPx={notesHeightPx} extraButtons={listButton} />
        </SvelteFlowProvider>
      {/if}
      <Counts network={shownNetwork} />
    {/if}
  {/if}
</div>

<style>
  .network {
    container: network / inline-size;
    position: relative;
    min-width: 0;
    min-height: 0;
    overflow: hidden;
    background: var(--sunken) radial-gradient(var(--grid) 1px, transparent 1.4px) 0 0/16px 16px;
  }
  .notes {
    position: absolute;
    inset: 46px 16px auto;
    z-index: 6;
    pointer-events: none;
  }
  .notes p {
    display: flex;
    gap: 8px;
    align-items: center;
    width: fit-content;
    margin: 0 auto 4px;
    padding: 4px 12px;
    border: 1px solid var(--warn-line);
    border-radius: var(--r-4);
    background: var(--warn-soft);
    font: var(--t-12) var(--sans);
    pointer-events: auto;
  }
  .middle {
    position: absolute;
    inset: 48px 16px 16px;
    display: grid;
    place-content: center;
  }
  .middle :global(.empty) {
    max-width: 480px;
    background: var(--surface);
  }
  .tools {
    position: absolute;
    left: 16px;
    bottom: 12px;
  }
</style>
