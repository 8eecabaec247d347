<script lang="ts">
  import { listDroppedFiles, isFileDrag, type PickedEntry } from '../../lib/picked-files.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';

  /** Lets the user drop files on a node's card to upload them, and highlights the card while files are over it. */
  interface Props {
    onDrop: (node: string, files: Promise<readonly PickedEntry[]>) => void;
  }
  let { onDrop }: Props = $props();

  const lab = getLab();
  let dropTarget = $state.raw<{ readonly node: string; readonly isRunning: boolean; readonly box: DOMRect } | null>(
    null,
  );

  /**
   * If files are dragged over a node's card, returns that node, and claims the event by preventing its default. The
   * window's own drop handler ignores a claimed event. Returns null for any other drag.
   */
  function claimEvent(event: DragEvent): typeof dropTarget {
    const card = event.target instanceof Element ? event.target.closest<HTMLElement>('[data-node]') : null;
    const node = card?.dataset['node'];
    if (!isFileDrag(event) || card === null || node === undefined) return null;
    event.preventDefault();
    const isRunning = lab.liveView?.nodes.some(({ name, state }) => name === node && state === 'running') === true;
    if (event.dataTransfer !== null) event.dataTransfer.dropEffect = isRunning ? 'copy' : 'none';
    return { node, isRunning, box: card.getBoundingClientRect() };
  }

  function handleDrop(event: DragEvent): void {
    const target = claimEvent(event);
    dropTarget = null;
    if (target?.isRunning === true && event.dataTransfer !== null)
      onDrop(target.node, listDroppedFiles(event.dataTransfer));
  }
</script>

<svelte:document
  ondragover={(event) => (dropTarget = claimEvent(event))}
  ondragleave={() => (dropTarget = null)}
  ondrop={handleDrop}
/>

{#if dropTarget !== null}
  {@const { node, isRunning, box } = dropTarget}
  <div
    class="target"
    class:runs={isRunning}
    style="left:{box.left}px;top:{box.top}px;width:{box.width}px;height:{box.height}px"
    aria-hidden="true"
  >
    <span>{isRunning ? labWords.upload.dropHint(node) : labWords.upload.nodeNotRunning(node)}</span>
  </div>
{/if}

<style>
  .target {
    position: fixed;
    z-index: 60;
    display: flex;
    align-items: center;
    justify-content: center;
    border: 2px dashed var(--edge);
    border-radius: var(--r-8);
    background: color-mix(in srgb, var(--surface) 85%, transparent);
    pointer-events: none;
  }
  .runs {
    border-color: var(--accent);
  }
  span {
    padding: 2px 8px;
    border-radius: var(--r-4);
    background: var(--surface);
    font-weight: var(--strong);
    white-space: nowrap;
  }
</style>
