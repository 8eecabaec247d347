<script lang="ts">
  import type { Snippet } from 'svelte';
  import Saving from '../snapshots/saving.svelte';
  import Canvas from './canvas/canvas.svelte';
  import { getLab } from './lab-state.svelte.ts';
  import LinksChanging from './links/changing.svelte';
  import NetworkView from './network/network-view.svelte';
  import PastBanner from './past-banner.svelte';
  import PastLabel from './past-label.svelte';
  import { labWords } from './words.ts';

  /** The main region of the lab screen: the cluster canvas or the Network view, with the notices that overlay it. */
  interface Props {
    /** The height that is left when a terminal opens, in CSS pixels. */
    minHeight: number;
    onOpenShell: (node: string) => void;
    onOpenNodeMenu: (node: string, at: { x: number; y: number }) => void;
    onAddNode: () => void;
    /** The folded incident, shown at the upper right. */
    children: Snippet;
  }
  let { minHeight, onOpenShell, onOpenNodeMenu, onAddNode, children }: Props = $props();

  const words = labWords.lab;
  const lab = getLab();
  let incidentWidth = $state(0);

  /** F6 and the skip link focus the region itself. From there, an arrow key moves the focus to a node or a switch. */
  function onkeydown({ key, target, currentTarget }: KeyboardEvent & { currentTarget: HTMLElement }): void {
    if (target === currentTarget && key.startsWith('Arrow'))
      currentTarget.querySelector<HTMLElement>(':is([data-node], [data-select])[tabindex="0"]')?.focus();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<main
  id="main"
  tabindex="-1"
  data-region="canvas"
  aria-label={words.canvas}
  {onkeydown}
  style:--incident-width="{incidentWidth}px"
>
  {#if lab.canvasMode === 'network'}<NetworkView />{:else}<Canvas
      {minHeight}
      {onOpenShell}
      onMenu={onOpenNodeMenu}
      {onAddNode}
    />{/if}
  <PastBanner />
  <div class="notices" class:below={lab.canvasMode === 'network'}>
    <PastLabel />
    <Saving lab={lab.name} />
    <LinksChanging />
    <div class="incident" bind:clientWidth={incidentWidth}>{@render children()}</div>
  </div>
</main>

<style>
  main {
    position: relative;
    display: grid;
    min-width: 0;
    min-height: 0;
    overflow: hidden;
    outline: none;
  }
  /* Notices take the place of the texts above the nodes, so that no node moves. */
  main:has(.notices :global(:is(p, button):not(.incident *))) :global(.database-bar) {
    :global(p) {
      display: none;
    }
    @container canvas (max-width: 1000px) {
      display: none;
    }
  }
  .notices {
    position: absolute;
    inset: 7px 12px auto 16px;
    z-index: 7;
    display: flex;
    gap: 8px;
    justify-content: center;
    align-items: start;
    pointer-events: none;
  }
  .incident:has(:global(*)) {
    min-width: 0;
    margin-left: auto;
  }
  /* The Network view has its own controls at the top. */
  .below {
    top: 44px;
  }
</style>
