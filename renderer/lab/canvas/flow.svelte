<script lang="ts">
  import { SvelteFlow, useSvelteFlow, ViewportPortal, type Viewport } from '@xyflow/svelte';
  import '@xyflow/svelte/dist/base.css';
  import { untrack } from 'svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { getWriting } from '../writing/writing-state.svelte.ts';
  import { CanvasKeys, unusedKey } from './canvas-keys.ts';
  import { controlsHeightPx, getCanvas } from './canvas-state.svelte.ts';
  import { buildFlowNodes, type CardNode } from './flow-nodes.ts';
  import { gridStep } from './layout.ts';
  import Client from './client/client.svelte';
  import ClientNodes from './client/client-nodes.svelte';
  import Controls from './controls.svelte';
  import DatabaseBar from './database-bar.svelte';
  import Entities from './entities.svelte';
  import FaultLabels from './faults/fault-labels.svelte';
  import FaultLines from './faults/fault-lines.svelte';
  import { getFormScale } from './form.ts';
  import { shouldDrawEntities } from './layers.ts';
  import { hasLogicalNetwork } from './logical/logical.ts';
  import Logical from './logical/logical.svelte';
  import NodeView from './node.svelte';
  import ArrowLabels from './replication/arrow-labels.svelte';
  import ArrowLines from './replication/arrow-lines.svelte';
  import Ring from './sides/ring.svelte';
  import Sides from './sides/sides.svelte';
  import Tokens from './tokens.svelte';
  import Wires from './wires.svelte';
  import LatencyLabels from './zones/latency-labels.svelte';
  import Zones from './zones/zones.svelte';
  import UplinkHost from './workloads/uplink-host.svelte';
  import Uplink from './workloads/uplink.svelte';

  /**
   * Draws the Cluster view with xyflow: the nodes, the lines behind them and the labels in front. It handles panning,
   * zooming, selection and the keyboard, and keeps everything visible until the user pans or zooms.
   */
  interface Props {
    onOpenShell: (node: string) => void;
    onOpenMenu: (node: string, at: { x: number; y: number }) => void;
    onAddNode: (() => void) | undefined;
  }
  let { onOpenShell, onOpenMenu, onAddNode }: Props = $props();

  const lab = getLab();
  const canvas = getCanvas();
  const flow = useSvelteFlow();
  const nodeTypes = { card: NodeView, host: UplinkHost };

  const writing = getWriting();

  /** The lab's view if its logical network or the product's objects are shown, otherwise null. */
  const logicalLayerView = $derived(lab.layers.logical && lab.view?.concealed !== true ? lab.view : null);
  /** Keep writing only knows the present, and only writes to one database. */
  const showsClients = $derived(
    lab.pastViews.shownTime === null && lab.drawnDatabase !== undefined && lab.drawnDatabase === lab.writtenDatabase,
  );
  /** Without a frame for each side, there is only room for the client of the largest one. */
  const clients = $derived(writing.liveStatus?.clients.slice(0, Math.max(1, canvas.layout.sides.length)) ?? []);
  const nodeSize = $derived(canvas.layout.nodeSize);
  const formScale = $derived(getFormScale(canvas.nodeForm, nodeSize, canvas.layout.addedHeight));

  let flowNodes = $state.raw<CardNode[]>([]);
  let viewport = $state.raw<Viewport>({ x: 0, y: 0, zoom: 1 });
  let hasUserMovedViewport = false;
  let isMoving = $state(false);
  let lastWindowSize = '';
  let element = $state<HTMLElement | null>(null);
  const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');
  const getTransition = (): { duration: number } => ({ duration: reducedMotion.matches ? 0 : 240 });

  // Rebuilds xyflow's nodes when a card, a position or the selection changes.
  $effect(() => {
    const { cards, selectedNodes: selected } = lab;
    const { allPositions: positions, uplinkHost } = canvas;
    flowNodes = buildFlowNodes(
      { cards, positions, selectedNames: selected, nodeSize, uplinkHost },
      untrack(() => flowNodes),
    );
  });

  $effect(() => {
    canvas.zoom = viewport.zoom;
  });

  // A partition and its healing move all nodes, so the user's earlier pan and zoom are discarded.
  const isPartitioned = $derived(canvas.partitionPicture !== null);
  $effect(() => {
    // Reading the value makes the effect rerun when it changes.
    void isPartitioned;
    hasUserMovedViewport = false;
  });

  // Keep everything in view until the user pans or zooms.
  $effect(() => {
    const fittedViewport = canvas.computeFittedViewport();
    if (!hasUserMovedViewport) untrack(() => applyViewport(fittedViewport));
  });

  // Makes sure that Tab can always reach one existing node: the selected one, or else the first.
  $effect(() => {
    if (canvas.focusedNode !== null && lab.cards.has(canvas.focusedNode)) return;
    canvas.focusedNode = lab.selectedNode ?? lab.cards.keys().next().value ?? null;
  });

  // Tracks the size of the canvas.
  $effect(() => {
    if (element === null) return;
    const observer = new ResizeObserver(([entry]) => {
      if (entry === undefined) return;
      canvas.screenSize = {
        width: entry.contentRect.width,
        height: Math.max(80, entry.contentRect.height - controlsHeightPx),
      };
      // When the window's size or the page's zoom changes, fit everything into view again.
      const size = [window.innerWidth, window.innerHeight, window.devicePixelRatio].join(' ');
      if (size === lastWindowSize) return;
      lastWindowSize = size;
      hasUserMovedViewport = false;
      void flow.setViewport(canvas.computeFittedViewport());
    });
    observer.observe(element);
    return () => observer.disconnect();
  });

  /**
   * Sets the viewport in two places, because @xyflow/svelte 1.7.0 draws the bound `viewport`, but starts the next drag
   * from the viewport that was last passed to `setViewport`.
   */
  function applyViewport(next: Viewport): void {
    viewport = next;
    void flow.setViewport(next);
  }

  function fit(): void {
    hasUserMovedViewport = false;
    void flow.setViewport(canvas.computeFittedViewport(), getTransition());
  }

  function zoomBy(factor: number): void {
    hasUserMovedViewport = true;
    void flow.setZoom(viewport.zoom * factor, getTransition());
  }

  function focusNode(name: string): void {
    canvas.focusedNode = name;
    lab.selectNode(name);
    panToNode(name);
    element?.querySelector<HTMLElement>(`[data-node="${CSS.escape(name)}"]`)?.focus({ preventScroll: true });
  }

  /** Centres the viewport on a node, unless the node is already fully visible. */
  function panToNode(name: string): void {
    const position = canvas.allPositions.get(name);
    if (position === undefined) return;
    const x = position.x * viewport.zoom + viewport.x;
    const y = position.y * viewport.zoom + viewport.y;
    const halfNodeSize = { x: (nodeSize.width * viewport.zoom) / 2, y: (nodeSize.height * viewport.zoom) / 2 };
    const { width, height } = canvas.screenSize;
    const isFullyVisible =
      x - halfNodeSize.x >= 0 && y - halfNodeSize.y >= 0 && x + halfNodeSize.x <= width && y + halfNodeSize.y <= height;
    if (isFullyVisible) return;
    hasUserMovedViewport = true;
    void flow.setCenter(position.x, position.y, { zoom: viewport.zoom, ...getTransition() });
  }

  function panBy(x: number, y: number): void {
    hasUserMovedViewport = true;
    applyViewport({ ...viewport, x: viewport.x + x, y: viewport.y + y });
  }

  // Wrap the props' callbacks in closures, because the props may change.
  const keyboard = new CanvasKeys(lab, canvas, {
    openShell: (node) => onOpenShell(node),
    openMenu: (node, at) => onOpenMenu(node, at),
    focusNode,
    panBy,
    zoomBy,
    fit,
  });

  /** Pans to a link or an object that has received the keyboard focus outside the visible area. */
  function onfocusin({ target }: FocusEvent): void {
    if (!(target instanceof Element) || !target.matches('.svelte-flow__viewport-front :focus-visible')) return;
    // The board (the panel of the product's objects) scrolls to its own buttons, so it is enough to bring the board
    // into view.
    const box = (target.closest('.board') ?? target).getBoundingClientRect();
    const { left, top } = element?.getBoundingClientRect() ?? box;
    // An overhang of one pixel is tolerated.
    const getShiftIntoView = (start: number, end: number, size: number) => {
      if (start < -1) return -start;
      return end > size + 1 ? size - end : 0;
    };
    const x = getShiftIntoView(box.left - left, box.right - left, canvas.screenSize.width);
    const y = getShiftIntoView(box.top - top, box.bottom - top, canvas.screenSize.height);
    if (x !== 0 || y !== 0) panBy(x, y);
  }

  function ondblclick({ target }: MouseEvent): void {
    const node = target instanceof Element ? target.closest<HTMLElement>('[data-node]')?.dataset['node'] : undefined;
    if (node !== undefined) onOpenShell(node);
  }
</script>

<svelte:window onkeydown={(event) => keyboard.onWindowKeydown(event)} />

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<div
  class="canvas"
  class:moving={isMoving}
  bind:this={element}
  onkeydown={(event) => keyboard.onkeydown(event)}
  {ondblclick}
  {onfocusin}
  style:--form-scale={formScale}
  style:--node-width="{nodeSize.width / formScale}px"
  style:--node-height="{nodeSize.height / formScale}px"
  role="group"
  aria-label="Nodes and networks"
>
  <DatabaseBar />
  <SvelteFlow
    bind:nodes={flowNodes}
    bind:viewport
    {nodeTypes}
    edges={[]}
    nodeOrigin={[0.5, 0.5]}
    minZoom={0.1}
    maxZoom={3}
    snapGrid={[gridStep, gridStep]}
    nodesDraggable={canvas.canMoveNodes}
    nodesConnectable={false}
    nodesFocusable={false}
    edgesFocusable={false}
    disableKeyboardA11y
    elevateNodesOnSelect={false}
    zIndexMode="manual"
    zoomOnDoubleClick={false}
    nodeDragThreshold={3}
    panActivationKey={unusedKey}
    deleteKey={unusedKey}
    proOptions={{ hideAttribution: true }}
    onmovestart={(event) => {
      // Moves made by code have no event.
      if (event === null) return;
      hasUserMovedViewport = true;
      isMoving = true;
    }}
    onmoveend={() => (isMoving = false)}
    onpaneclick={() => lab.deselect()}
    onnodeclick={({ node, event }) => {
      canvas.focusedNode = node.id;
      const extendsSelection = event instanceof MouseEvent && (event.ctrlKey || event.metaKey);
      lab.selectNode(node.id, extendsSelection);
    }}
    onnodecontextmenu={({ node, event }) => {
      event.preventDefault();
      canvas.focusedNode = node.id;
      if (!lab.selectedNodes.includes(node.id)) lab.selectNode(node.id);
      onOpenMenu(node.id, { x: event.clientX, y: event.clientY });
    }}
    onnodepointerenter={({ node }) => (canvas.hoveredNode = node.id)}
    onnodepointerleave={() => (canvas.hoveredNode = null)}
    onnodedragstop={({ nodes: moved }) => canvas.moveNodes(moved.map((node) => [node.id, node.position]))}
    onselectionend={() => lab.selectNodes(flowNodes.filter((node) => node.selected === true).map((node) => node.id))}
  >
    <ViewportPortal target="back">
      {#if canvas.partitionPicture?.kind === 'ring'}<Ring members={canvas.partitionPicture.members} />{/if}
      {#if canvas.partitionPicture?.kind === 'sides'}<Sides />{/if}
      <Zones />
      <Wires />
      {#if canvas.uplink !== null}<Uplink picture={canvas.uplink} hasHost={canvas.uplinkHost !== null} />{/if}
      <ArrowLines />
      <FaultLines />
      <Tokens />
      {#if showsClients}{#each clients as client, index (index)}<Client {client} />{/each}{/if}
      {#if logicalLayerView !== null && hasLogicalNetwork(logicalLayerView)}<Logical />{/if}
    </ViewportPortal>
    <!-- These come after the nodes in the DOM, so that Tab reaches the nodes first. -->
    <ViewportPortal target="front">
      <FaultLabels />
      <LatencyLabels />
      <ArrowLabels />
      <ClientNodes />
      {#if logicalLayerView !== null && shouldDrawEntities(logicalLayerView, lab.recipe)}<Entities />{/if}
    </ViewportPortal>
  </SvelteFlow>
  <Controls zoom={viewport.zoom} {zoomBy} {fit} {onAddNode} />
</div>

<style>
  .canvas {
    container: canvas / inline-size;
    position: relative;
    min-width: 0;
    min-height: 0;
    overflow: hidden;
    background: var(--sunken) radial-gradient(var(--grid) 1px, transparent 1.4px) 0 0/16px 16px;
  }
  .canvas :global(.svelte-flow) {
    background: none;
  }
  /* The browser then scales a cached image instead of drawing each frame. That image would stay blurred afterwards. */
  .moving :global(.svelte-flow__viewport) {
    will-change: transform;
  }
  .canvas :global(.svelte-flow__node) {
    pointer-events: none !important;
  }
  .canvas :global(.svelte-flow__pane.draggable) {
    cursor: default;
  }
  .canvas :global(.svelte-flow__pane.dragging) {
    cursor: grabbing;
  }
  .canvas :global(.svelte-flow__selection) {
    background: color-mix(in srgb, var(--accent) 10%, transparent);
    border: 1px solid var(--accent);
  }
  .canvas :global(.svelte-flow__nodesselection-rect) {
    border: 0;
    background: none;
    pointer-events: none;
  }
</style>
