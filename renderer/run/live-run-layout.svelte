<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import Canvas from '../lab/canvas/canvas.svelte';
  import { LabState, setLab } from '../lab/lab-state.svelte.ts';
  import Strip from '../lab/strip/strip.svelte';
  import { setWriting, WritingState } from '../lab/writing/writing-state.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';

  /**
   * The layout of the run page while its lab exists: the strip with the headline, and the run's steps beside a live
   * canvas. It creates its own `LabState`.
   */
  interface Props {
    lab: string;
    /** E.g. `Step 3 of 11`. */
    deployProgress: string | undefined;
    onOpenShell: (node: string) => void;
    /** The steps, where the lab screen has its cards. */
    children: Snippet<[LabState]>;
  }
  let { lab, deployProgress, onOpenShell, children }: Props = $props();
  const shell = getShell();
  const labState = untrack(() => new LabState(shell.client, lab, localStorage, (kind) => shell.stores.recipe(kind)));
  setLab(labState);
  const keepWriting = setWriting(new WritingState(labState));
  $effect(() => labState.watch());
  $effect(keepWriting.watch);
</script>

<Strip {...deployProgress === undefined ? {} : { step: deployProgress }} />
<main id="main" class="beside" tabindex="-1">
  <div class="canvas" data-region="canvas" tabindex="-1">
    <Canvas {onOpenShell} onMenu={() => undefined} />
  </div>
  <div class="card">{@render children(labState)}</div>
</main>

<style>
  .beside {
    display: grid;
    grid-template-columns: minmax(0, 1fr) 376px;
    background: var(--sunken);
    min-height: 0;
    outline: none;
  }
  .canvas {
    display: grid;
    position: relative;
    min-width: 0;
    min-height: 0;
    outline: none;
  }
  /* The output of commands needs more width than a card has. */
  .beside:has(:global(.step)) {
    grid-template-columns: minmax(0, 1fr) min(660px, 60%);
  }
  .card {
    display: flex;
    flex-direction: column;
    min-height: 0;
    padding: 12px 12px 12px 7px;
  }
  .card > :global(.steps) {
    overflow: hidden;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    box-shadow: var(--e-1);
  }
</style>
