<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import Canvas from '../lab/canvas/canvas.svelte';
  import { LabState, setLab } from '../lab/lab-state.svelte.ts';
  import Strip from '../lab/strip/strip.svelte';
  import { setWriting, WritingState } from '../lab/writing/writing-state.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';

  /**
   * The layout of the run page while its lab exists: the strip with the headline, and the run's steps beside a live
   * canvas. It creates its own state for the lab.
   */
  interface Props {
    lab: string;
    /** The progress of a deploy, e.g. `Step 3 of 11`. */
    step: string | undefined;
    onShell: (node: string) => void;
    /** The steps, to the left of the canvas. */
    children: Snippet<[LabState]>;
  }
  let { lab, step, onShell, children }: Props = $props();
  const shell = getShell();
  const state = untrack(() => new LabState(shell.client, lab, localStorage, (kind) => shell.stores.recipe(kind)));
  setLab(state);
  // The state of the Keep writing switch.
  const writing = setWriting(new WritingState(state));
  $effect(() => state.watch());
  $effect(writing.watch);
</script>

<Strip {...step === undefined ? {} : { step }} />
<main id="main" class="beside" tabindex="-1">
  {@render children(state)}
  <div class="canvas" data-region="canvas" tabindex="-1">
    <Canvas onOpenShell={onShell} onMenu={() => undefined} />
  </div>
</main>

<style>
  .beside {
    display: grid;
    grid-template-columns: minmax(480px, 660px) minmax(0, 1fr);
    min-height: 0;
    outline: none;
  }
  .canvas {
    display: grid;
    position: relative;
    border-left: 1px solid var(--line);
    min-width: 0;
    min-height: 0;
    outline: none;
  }
  @media (max-width: 1200px) {
    .beside {
      grid-template-columns: minmax(0, 1fr);
    }
    .canvas {
      display: none;
    }
  }
</style>
