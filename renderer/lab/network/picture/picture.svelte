<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { SvelteFlow, useSvelteFlow, ViewportPortal } from '@xyflow/svelte';
  import { tick, untrack, type Snippet } from 'svelte';
  import { findShortcut } from '../../../lib/keys.ts';
  import { saveFile } from '../../../lib/save-file.ts';
  import { getShell } from '../../../lib/shell.svelte.ts';
  import Icon from '../../../parts/icon.svelte';
  import Menu from '../../../parts/menu.svelte';
  import { unusedKey, getPanOffset, getArrowDirection } from '../../canvas/canvas-keys.ts';
  import { findNearestNode } from '../../canvas/nearest.ts';
  import ZoomButtons from '../../canvas/zoom-buttons.svelte';
  import { getLab } from '../../lab-state.svelte.ts';
  import { getNetwork } from '../network-state.svelte.ts';
  import { networkWords } from '../words.ts';
  import { DiagramCamera } from './camera.svelte.ts';
  import Figure from './figure.svelte';
  import { getEnclosingRect, listPlacedFigures, getTextScale } from './figures.ts';
  import type { LaidOutDiagram } from './layout.ts';
  import { renderDiagramFile } from './save.ts';
  import { getRectCentre, type FigureTarget } from './shapes.ts';
  import { isTouchingRect, diagramZoomRange } from './viewports.ts';

  /**
   * The diagram in the Network view. The library xyflow does the panning and zooming. This component renders the SVG,
   * and handles selection, the keyboard and export.
   * - A *figure* is a box (a switch or a router) or a line between boxes. Its `objectIds` are the switch, router and
   *   ports that it shows.
   * - A *target* is a part of a figure that can be focused and selected. The *main target*, such as a box's header, has
   *   the figure's own key. Each row of a port is a further target, whose key is the port's id.
   */
  interface Props {
    picture: LaidOutDiagram;
    /** The height of the notes that cover the diagram's upper edge, in CSS pixels. */
    coveredTopPx: number;
    /** Further buttons, shown beside the zoom controls. */
    extraButtons: Snippet;
  }
  let { picture, coveredTopPx, extraButtons }: Props = $props();

  const shell = getShell();
  const lab = getLab();
  const network = getNetwork();
  const words = networkWords.view;
  const layout = $derived(picture.layout);
  /** In CSS pixels. While the past is shown, the flight recorder's list of events covers the diagram's lower edge. */
  const coveredBottomPx = $derived(lab.pastViews.cursor === null ? 0 : 40);
  const framing = $derived({ layout, above: coveredTopPx, below: coveredBottomPx });
  const flow = useSvelteFlow();
  const camera = new DiagramCamera(
    () => framing,
    (viewport) => void flow.setViewport(viewport),
  );
  $effect(camera.adaptToLayout);

  /** The camera can only frame something once the browser has measured the diagram's element. */
  const isMeasured = $derived(camera.width !== 0);
  let element = $state<HTMLElement | null>(null);
  let lastFocusedKey = $state<string | null>(null);
  const allFigures = $derived(listPlacedFigures(picture));
  /** How much figures enlarge their texts, so that these stay readable when zoomed out. */
  const textScale = $derived(getTextScale(camera.renderedRegion.zoom));
  /**
   * The diagram is a single tab stop. This is the figure that holds it: the one whose main target or port row was
   * focused last, or else the first box.
   */
  const tabStopFigure = $derived(
    allFigures.find(({ key, objectIds }) => key === lastFocusedKey || objectIds.includes(lastFocusedKey ?? '')) ??
      allFigures.find(({ kind }) => kind !== 'line'),
  );
  /** The target that is the tab stop: the one focused last if it is still drawn, or else the figure's main target. */
  const tabStopKey = $derived(
    tabStopFigure?.draw(textScale).targets.find(({ key }) => key === lastFocusedKey)?.key ?? tabStopFigure?.key ?? null,
  );
  const selectedFigure = $derived(allFigures.find(({ objectIds }) => objectIds.includes(lab.selectedObjectId ?? '')));
  /**
   * The figures near the screen. The tab stop and the selection are always rendered, so that they can take the focus.
   */
  const renderedFigures = $derived(
    allFigures.filter(
      (figure) =>
        figure === tabStopFigure ||
        figure === selectedFigure ||
        isTouchingRect(figure.bounds, camera.renderedRegion.bounds),
    ),
  );

  // The selected object to pan to. Null until a figure contains it: a large switch only shows a selected port after the
  // next layout.
  const idToReveal = $derived(selectedFigure === undefined || !isMeasured ? null : lab.selectedObjectId);
  $effect(() => {
    const id = idToReveal;
    if (id === null) return;
    untrack(() => {
      const target = selectedFigure?.draw(/* textScale */ 1).targets.find(({ objectIds }) => objectIds.includes(id));
      // A target that was just clicked is already in view, at least partly.
      if (target === undefined || target.key === lastFocusedKey) return;
      lastFocusedKey = target.key;
      // Any target but the main one is a port's row. Rows are not drawn at a low zoom, so the camera may have to zoom
      // in.
      const needsRows = target.key !== selectedFigure?.key;
      camera.reveal(target.bounds, needsRows);
    });
  });

  /** The boxes that the packet of the current trace passes. Only they have a `hop`. */
  const tracedBoxes = $derived(picture.diagram.boxes.filter(({ hop }) => hop !== null));
  /**
   * Identifies the trace that is shown, so that the camera frames each trace once. Empty if there is nothing to frame.
   */
  const traceKey = $derived(
    !isMeasured || tracedBoxes.length === 0
      ? ''
      : [network.trace.upToDateTrace?.at, ...tracedBoxes.map(({ id }) => id)].join(' '),
  );
  $effect(() => {
    if (traceKey === '') return;
    untrack(() => {
      const boxes = tracedBoxes.flatMap(({ id }) => layout.boxes.get(id) ?? []);
      const oppositeCorners = boxes.flatMap((box) => [box, { x: box.x + box.width, y: box.y + box.height }]);
      camera.zoomToRect(getEnclosingRect(oppositeCorners));
    });
  });

  /**
   * Selects the clicked object. A figure's elements have the object's id in `data-select`, and the target's key in
   * `data-key`.
   */
  function onclick({ target }: MouseEvent): void {
    const clickedElement = target instanceof Element ? target.closest<SVGElement>('[data-select]') : null;
    const { select: objectId, key } = clickedElement?.dataset ?? {};
    if (objectId === undefined || key === undefined) return;
    lastFocusedKey = key;
    network.select(objectId);
  }

  function selectAndFocus(target: FigureTarget | undefined): void {
    if (target === undefined) return;
    lastFocusedKey = target.key;
    lab.selectObject(target.objectIds[0]);
    camera.reveal(target.bounds, /* needsRows */ false);
    void tick().then(() => element?.querySelector<SVGElement>('rect[tabindex="0"]')?.focus({ preventScroll: true }));
  }

  /**
   * Handles a key on the focused target. The shortcuts are those of a node on the canvas: the arrows move to the
   * nearest target (`neighbour`), Home and End to the first and last (`ends`), and Enter and Space select.
   */
  function onkeydown(event: KeyboardEvent): void {
    const { select: objectId, key } = event.target instanceof SVGElement ? event.target.dataset : {};
    const shortcut = findShortcut('node', event);
    if (objectId === undefined || key === undefined || shortcut === null || shortcut === 'menu') return;
    event.preventDefault();
    event.stopPropagation();
    const listTargets = (figures: typeof allFigures) => figures.flatMap((figure) => figure.draw(textScale).targets);
    if (shortcut === 'neighbour') {
      const targets = listTargets(allFigures);
      const centreByKey = new Map(targets.map((target) => [target.key, getRectCentre(target.bounds)]));
      const neighbourKey = findNearestNode(centreByKey, key, getArrowDirection(event));
      selectAndFocus(targets.find((target) => target.key === neighbourKey));
    } else if (shortcut === 'ends') {
      // Home moves to the first target, and End to the last.
      const boxTargets = listTargets(allFigures.filter(({ kind }) => kind !== 'line'));
      selectAndFocus(boxTargets.at(event.key === 'Home' ? 0 : -1));
    } else if (shortcut === 'pan') camera.panBy(...getPanOffset(getArrowDirection(event)));
    else if (shortcut === 'zoom') camera.zoomBy(event.key === '-' ? 0.8 : 1.25);
    else if (shortcut === 'fit') camera.fit();
    else network.select(objectId);
  }

  const exportItems = (['svg', 'png'] as const).map((format) => ({
    id: format,
    title: words[format],
    run: () =>
      void renderDiagramFile(picture, format).then(
        (content) => saveFile(shell, `${lab.name}-network.${format}`, content),
        () => shell.toasts.show({ mark: 'danger', title: words.pngExportFailed }),
      ),
  }));
</script>

<div
  class="picture"
  role="presentation"
  class:moving={camera.isMoving}
  bind:this={element}
  bind:clientWidth={camera.width}
  bind:clientHeight={camera.height}
  {onclick}
  {onkeydown}
>
  <SvelteFlow
    nodes={[]}
    edges={[]}
    bind:viewport={camera.viewport}
    minZoom={diagramZoomRange.min}
    maxZoom={diagramZoomRange.max}
    disableKeyboardA11y
    zoomOnDoubleClick={false}
    panActivationKey={unusedKey}
    selectionKey={unusedKey}
    deleteKey={unusedKey}
    proOptions={{ hideAttribution: true }}
    onmove={(event) => {
      // Moves made by code have no event.
      if (event === null) return;
      camera.isMoving = true;
      camera.isPositionedByUser = true;
    }}
    onmoveend={() => (camera.isMoving = false)}
    onpaneclick={() => lab.deselect()}
  >
    <!--
      xyflow has no nodes here, and only moves this SVG. The two scales cancel out. They make the browser rasterise the
      moving layer at its size on the screen.
    -->
    <ViewportPortal target="back">
      <div
        class="world"
        style="width:{layout.width}px;height:{layout.height}px"
        style:scale={1 / camera.renderedRegion.zoom}
      >
        <svg role="presentation" style:scale={camera.renderedRegion.zoom}>
          {#each renderedFigures as figure (figure.key)}<Figure
              placedFigure={figure}
              scale={textScale}
              selectedId={lab.selectedObjectId}
              {tabStopKey}
            />{/each}
        </svg>
      </div>
    </ViewportPortal>
  </SvelteFlow>
  <div class="tools">
    <ZoomButtons zoom={camera.viewport.zoom} zoomBy={(factor) => camera.zoomBy(factor)} fit={() => camera.fit()} />
    {@render extraButtons()}
    <Menu items={exportItems} label={words.exportMenu} kind="plain" align="start">
      {#snippet trigger()}<Icon icon={Download} />{/snippet}
    </Menu>
  </div>
</div>

<style>
  .picture {
    position: absolute;
    inset: 0;
  }
  .picture :global(.svelte-flow) {
    background: none;
  }
  .picture :global(.svelte-flow__pane.draggable) {
    cursor: default;
  }
  .picture :global(.svelte-flow__pane.dragging) {
    cursor: grabbing;
  }
  /*
   * While moving, let the browser move a cached image instead of drawing each frame. The image would stay blurred after
   * zooming, so this applies only during the movement.
   */
  .moving :global(.svelte-flow__viewport),
  .moving .world {
    will-change: transform;
  }
  /*
   * Chromium rasterises a moving layer at 100 % or more. Two opposite scales make its 100 % equal to the size on the
   * screen.
   */
  .world,
  svg {
    transform-origin: 0 0;
  }
  .world {
    position: absolute;
    pointer-events: none;
  }
  svg {
    position: absolute;
    width: 1px;
    height: 1px;
    overflow: visible;
    pointer-events: visiblePainted;
    font-variant-ligatures: none;
  }
  .tools {
    position: absolute;
    left: 16px;
    bottom: 12px;
    z-index: 6;
    display: flex;
    gap: 8px;
  }
  .tools :global(.menu-button) {
    width: 28px;
    padding: 0;
  }
</style>
