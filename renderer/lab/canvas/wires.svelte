<script lang="ts">
  import type { TunnelView } from '../../../shared/model/lab-network.ts';
  import { capitaliseFirstLetter, formatCountWithNoun } from '../../lib/format.ts';
  import Glyph from '../../parts/glyph.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { listVirtualIpAddresses } from './addresses.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import { pitchByForm } from './form.ts';
  import Lines from './lines.svelte';
  import { listBusNetworks, buildNetworkBus, maxDrawnTunnels, buildTunnelWires, type TunnelWire } from './wires.ts';

  // The network lines of the Cluster view, with their labels.
  // - Each network is a *bus*: a horizontal line above the nodes, with a *drop* (a vertical line) to each node.
  // - Each tunnel is a *wire* between two nodes: a straight line across the gap between them, or an arc below the row.
  //   Where wires would be unreadable, the tunnels are *summarised*: a count is shown, and only a few wires are drawn.
  const lab = getLab();
  const canvas = getCanvas();

  const showsBuses = $derived(lab.layers.management && canvas.positions.size > 0);
  /** The buses from the bottom up. The lowest one also carries the counts of nodes and tunnels. */
  const buses = $derived(
    !showsBuses
      ? []
      : listBusNetworks(lab.view?.networks ?? []).map((network, index, busNetworks) => ({
          network,
          ...buildNetworkBus(canvas.layout, canvas.positions, index, busNetworks.length),
        })),
  );
  /** The virtual IP addresses that no node holds, which are shown in the label of the management network. */
  const unassignedAddresses = $derived(
    lab.view === null ? [] : listVirtualIpAddresses(lab.view).filter(({ nodes }) => nodes.length === 0),
  );
  const tunnels = $derived(lab.layers.tunnels ? (lab.view?.tunnels ?? []) : []);
  /** Whether nodes are drawn as full-size or small cards, rather than as tiles or cells. */
  const areNodesCards = $derived(canvas.nodeForm === 'card' || canvas.nodeForm === 'small');
  // Summarise if there are too many tunnels, if nodes are smaller than cards, or if there are several rows, where wires
  // would cross each other and the buses.
  const areTunnelsSummarised = $derived(
    tunnels.length > maxDrawnTunnels ||
      (tunnels.length > 0 && (!areNodesCards || canvas.layout.rowCentresY.length > 1)),
  );
  const focusedNode = $derived(canvas.hoveredNode ?? lab.selectedNode);
  // While the tunnels are summarised, draw only those of the hovered or selected node and, between cards, those that
  // are down. Filter before the wires are built, because a full mesh has very many tunnels.
  const drawnTunnels = $derived.by((): readonly TunnelView[] => {
    if (!areTunnelsSummarised) return tunnels;
    // Cells are too small for wires.
    if (canvas.nodeForm === 'cell') return [];
    return tunnels.filter(
      ({ from, to, state }) => from === focusedNode || to === focusedNode || (areNodesCards && state === 'down'),
    );
  });
  const wires = $derived(buildTunnelWires(canvas.layout, canvas.positions, drawnTunnels));
  /** E.g. `30 nodes, 2 dead`. */
  const nodeSummary = $derived.by(() => {
    const states = [...lab.cards.values()].map((card) => card.state);
    const abnormalStates = [...new Set(states)].filter((state) => state !== 'running');
    const countNodes = (state: string) => states.filter((other) => other === state).length;
    const stateCounts = abnormalStates.map((state) => `${String(countNodes(state))} ${state}`);
    return [formatCountWithNoun(states.length, 'node'), ...stateCounts].join(', ');
  });
  const downTunnelCount = $derived(tunnels.filter((tunnel) => tunnel.state === 'down').length);
  /** Whether the gaps between the cards have their full width, so that a label fits there. */
  const hasFullWidthGaps = $derived(
    canvas.nodeForm === 'card' && canvas.zoom > 0.97 && canvas.layout.pitch.width >= pitchByForm.card.width,
  );
  /**
   * Whether a bus is long enough for the count of tunnels to go at its right end. Otherwise the count follows the
   * network's label at the left end.
   */
  const hasRoomAtBusEnd = $derived(canvas.layout.bounds.width * canvas.zoom >= (areNodesCards ? 440 : 560));
  /** Whether link faults split the nodes into sides. */
  const isPartitioned = $derived(lab.faults.sides !== null);
  const areHealthyWiresLabelled = $derived(
    hasFullWidthGaps && !isPartitioned && canvas.layout.rowCentresY.length === 1,
  );
  /** Healthy wires are labelled either all or not at all. Any other wire is labelled wherever its label fits. */
  function isLabelled(wire: TunnelWire): boolean {
    if (wire.state === 'up') return areHealthyWiresLabelled;
    if (isArc(wire)) return canvas.zoom > 0.85;
    // The label "unknown" is wider than the gap between two cards.
    return hasFullWidthGaps && wire.state !== 'unknown';
  }
  /**
   * Whether a wire is an arc below the row, rather than a straight line. Only an arc has a curve (`C`) in its SVG path.
   */
  const isArc = (wire: TunnelWire): boolean => wire.path.includes('C');
  const isFaded = (wire: TunnelWire): boolean =>
    canvas.hoveredNode !== null && wire.from !== canvas.hoveredNode && wire.to !== canvas.hoveredNode;
  const getNodeState = (node: string): string => lab.cards.get(node)?.state ?? 'unknown';
  const tunnelType = $derived(capitaliseFirstLetter(tunnels[0]?.type ?? ''));
  /** Returns the tunnel's type if it is up, e.g. `Geneve`, and otherwise its state. */
  const getTunnelLabel = (wire: TunnelWire): string =>
    ({ up: tunnelType, half: 'one end', down: 'down', unknown: 'unknown' })[wire.state];
</script>

{#snippet tunnelCount()}
  {tunnelType}, {formatCountWithNoun(tunnels.length, 'tunnel')}{#if downTunnelCount > 0}, <b>
      {downTunnelCount} down
    </b>{/if}
{/snippet}

<Lines>
  {#each buses as bus (bus.network.name)}
    <path class="bus" d={bus.path} />
    {#each bus.drops as drop (drop.node)}
      <path
        class="drop {getNodeState(drop.node)}"
        class:faded={canvas.hoveredNode !== null && canvas.hoveredNode !== drop.node}
        d={drop.path}
      />
      <circle
        class="ring {getNodeState(drop.node)}"
        cx={drop.junction.x}
        cy={drop.junction.y}
        r={4 * canvas.contentScale}
      />
    {/each}
  {/each}
  {#each wires as wire (wire.key)}
    <!-- Mouse only: keyboard users select tunnels in the side panel. -->
    <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
    <g
      class="tunnel {wire.state}"
      class:thin={areTunnelsSummarised}
      class:faded={isFaded(wire)}
      class:selected={lab.selectedLinkKey === wire.key}
      onclick={(event) => {
        event.stopPropagation();
        lab.selectLink(wire.key);
      }}
    >
      <path class="hit" d={wire.path} />
      <path class="outer" d={wire.path} />
      {#if !areTunnelsSummarised && (wire.state === 'up' || wire.state === 'unknown')}<path
          class="core"
          d={wire.path}
        />{/if}
    </g>
  {/each}
</Lines>

{#each buses as bus, index (bus.network.name)}
  <!-- The label of a bus that is not the top one lies between two buses, where there is less space. -->
  {@const isLowerBus = index < buses.length - 1}
  {@const labelPosition = isLowerBus ? bus.lowerBusLabelPosition : bus.topBusLabelPosition}
  <span class="label start" style="left:{labelPosition.x}px;top:{labelPosition.y}px">
    <b>{bus.network.title}</b>
    {#if !isLowerBus || canvas.nodeForm === 'card'}<code>{bus.network.subnet}</code>{/if}
    {#if bus.network.role === 'mgmt'}
      {#each unassignedAddresses as { name, address, isKnown } (name)}
        <span class="unassigned" class:unknown={!isKnown}>
          <Glyph kind={isKnown ? 'gone' : 'unknown'} size={12} />{name} <code>{address}</code>
          {isKnown ? labWords.entities.onNoNode : labWords.entities.locationUnknown}
        </span>
      {/each}
    {/if}
    {#if index === 0 && (canvas.nodeForm === 'tile' || canvas.nodeForm === 'cell')}<span class="dim more">
        {nodeSummary}
      </span>{/if}
    {#if index === 0 && areTunnelsSummarised && !hasRoomAtBusEnd}<span class="more">{@render tunnelCount()}</span>{/if}
  </span>
{/each}
{#if areTunnelsSummarised && hasRoomAtBusEnd && buses[0]}
  <span
    class="label end"
    style="left:{canvas.layout.bounds.x + canvas.layout.bounds.width - 16}px;top:{buses[0].topBusLabelPosition.y}px"
  >
    {@render tunnelCount()}
  </span>
{/if}
{#if areNodesCards}
  {#each wires as wire (wire.key)}
    {#if isLabelled(wire) && !areTunnelsSummarised}
      <span
        class="wire {wire.state}"
        class:faded={isFaded(wire)}
        style="left:{wire.labelPosition.x}px;top:{wire.labelPosition.y}px"
      >
        {getTunnelLabel(wire)}
      </span>
    {/if}
  {/each}
{/if}

<style>
  .bus {
    stroke-width: 3;
    stroke-linecap: round;
  }
  .ring {
    fill: var(--surface);
  }
  .drop.dead,
  .drop.cut,
  .drop.stopped,
  .drop.unknown {
    stroke-dasharray: 4 4;
  }
  .ring.dead,
  .ring.cut,
  .ring.stopped {
    stroke-dasharray: 2 2;
  }
  .drop.cut {
    stroke: var(--warn-line);
  }
  .ring.cut {
    stroke: var(--warn-line);
  }
  .drop.paused,
  .drop.silent {
    stroke-dasharray: 6 4;
  }
  .tunnel {
    pointer-events: stroke;
    cursor: pointer;
  }
  .tunnel .hit {
    stroke: transparent;
    stroke-width: 16;
  }
  .outer {
    stroke-width: 6;
  }
  .core {
    stroke: var(--sunken);
    stroke-width: 3.2;
  }
  .half .outer {
    stroke-width: 1.5;
    stroke-dasharray: 6 3;
  }
  .thin .outer {
    stroke-width: 1.5;
  }
  .down .outer {
    stroke-width: 1.5;
    stroke-dasharray: 4 4;
  }
  .unknown .outer {
    stroke-dasharray: 6 4;
  }
  .tunnel:hover .outer,
  .selected .outer {
    stroke: var(--accent);
  }
  .faded {
    opacity: 0.4;
  }
  .label,
  .wire {
    position: absolute;
    white-space: nowrap;
    pointer-events: none;
  }
  .label {
    color: var(--ink-2);
    font-size: 12px;
    line-height: 16px;
  }
  .unassigned {
    display: inline-flex;
    gap: 4px;
    align-items: center;
    margin-left: 8px;
    padding: 0 8px;
    border: 1px dashed var(--warn-line);
    border-radius: 8px;
    background: var(--warn-soft);
    color: var(--warn);
  }
  .unassigned.unknown {
    border-color: var(--edge);
    background: var(--sunken);
    color: var(--ink-2);
  }
  .more {
    margin-left: 6px;
  }
  .label b {
    color: var(--ink);
  }
  .label.start {
    transform: scale(var(--inverse)) translate(0, -24px);
    transform-origin: 0 0;
  }
  /* Leave room for the side panel's button at the right. */
  .label.end {
    transform: translateX(-100%) scale(var(--inverse)) translate(-40px, -24px);
    transform-origin: 100% 0;
  }
  .wire {
    transform: translate(-50%, -50%) scale(var(--inverse)) translate(0, -12px);
    font-size: 11px;
    line-height: 14px;
    color: var(--ink-3);
  }
  .wire.down {
    color: var(--ink-2);
  }
</style>
