<script lang="ts">
  import PanelRight from '@lucide/svelte/icons/panel-right';
  import Button from '../parts/button.svelte';
  import Saving from '../snapshots/saving.svelte';
  import Canvas from './canvas/canvas.svelte';
  import { getLab } from './lab-state.svelte.ts';
  import FaultNotice from './links/fault-notice.svelte';
  import NetworkView from './network/network-view.svelte';
  import ViewSwitch from './network/view-switch.svelte';
  import PastBanner from './past-banner.svelte';
  import PastLabel from './past-label.svelte';
  import { labWords } from './words.ts';

  interface Props {
    onOpenShell: (node: string) => void;
    onMenu: (node: string, at: { x: number; y: number }) => void;
  }
  let { onOpenShell, onMenu }: Props = $props();

  const words = labWords.lab;
  const lab = getLab();

  /** F6 and the skip link focus the region itself. From there, an arrow key goes to the nodes or the switches. */
  function onkeydown({ key, target, currentTarget }: KeyboardEvent & { currentTarget: HTMLElement }): void {
    if (target === currentTarget && key.startsWith('Arrow'))
      currentTarget.querySelector<HTMLElement>(':is([data-node], [data-select])[tabindex="0"]')?.focus();
  }
</script>

<!-- The canvas, with what is shown on top of it. -->
<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<main id="main" tabindex="-1" data-region="canvas" aria-label={words.canvas} {onkeydown}>
  {#if lab.recipe?.hasNetwork}<ViewSwitch />{/if}
  {#if lab.canvas === 'network'}<NetworkView />{:else}<Canvas {onOpenShell} {onMenu} />{/if}
  <span class="toggle">
    <Button
      kind="quiet"
      small
      icon={PanelRight}
      name={lab.sizes.sideShown ? words.hideSide : words.showSide}
      aria-expanded={lab.sizes.sideShown}
      onclick={() => lab.resize({ sideShown: !lab.sizes.sideShown })}
    />
  </span>
  <PastBanner />
  <div class="notices" class:beside={lab.recipe?.hasNetwork}>
    <PastLabel />
    <Saving lab={lab.name} />
    <!-- The Network view has its own controls there. -->
    {#if lab.canvas === 'cluster'}<FaultNotice />{/if}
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
  .notices {
    position: absolute;
    inset: 7px 40px auto 16px;
    z-index: 7;
    display: flex;
    gap: 8px;
    justify-content: center;
    align-items: start;
    pointer-events: none;
  }
  /* The switch between the views. */
  .beside {
    left: 168px;
  }
  .toggle {
    position: absolute;
    right: 8px;
    top: 8px;
    z-index: 6;
  }
</style>
