<script lang="ts">
  import type { PointerTarget } from '../../shared/walkthrough/walkthrough.ts';
  import { getLab } from '../lab/lab-state.svelte.ts';
  import type { WalkthroughState } from './walkthrough-state.svelte.ts';

  /** An outline around the node, database or headline that the hovered or focused text of a walkthrough refers to. */
  interface Props {
    walkthrough: WalkthroughState;
  }
  let { walkthrough }: Props = $props();
  const lab = getLab();
  let highlightedRect = $state.raw<DOMRect | null>(null);

  /** Finds the element on the screen that a target currently refers to. */
  function findElement(target: PointerTarget): Element | null {
    if (target.kind === 'verdict') return document.querySelector('[data-verdict]');
    if (target.kind === 'database') return document.querySelector(`[data-database="${CSS.escape(target.database)}"]`);
    const node = walkthrough.findTargetNode(target);
    return node === null ? null : document.querySelector(`[data-node="${CSS.escape(node)}"]`);
  }

  // Track the element on every frame, because the leader can change and the canvas can move.
  $effect(() => {
    const target = walkthrough.pointerTarget;
    if (target === null || lab.liveView === null) {
      highlightedRect = null;
      return;
    }
    let animationFrameId = 0;
    const trackElement = () => {
      const currentRect = findElement(target)?.getBoundingClientRect() ?? null;
      const hasChanged =
        currentRect === null ||
        currentRect.left !== highlightedRect?.left ||
        currentRect.top !== highlightedRect.top ||
        currentRect.width !== highlightedRect.width;
      if (hasChanged) highlightedRect = currentRect;
      animationFrameId = requestAnimationFrame(trackElement);
    };
    animationFrameId = requestAnimationFrame(trackElement);
    return () => cancelAnimationFrame(animationFrameId);
  });
</script>

{#if highlightedRect !== null}
  <div
    class="highlight"
    aria-hidden="true"
    style="left:{highlightedRect.left - 4}px;top:{highlightedRect.top - 4}px;width:{highlightedRect.width +
      8}px;height:{highlightedRect.height + 8}px"
  ></div>
{/if}

<style>
  .highlight {
    position: fixed;
    z-index: 50;
    border: 3px solid var(--accent);
    border-radius: var(--r-8);
    box-shadow: 0 0 0 4px var(--accent-soft);
    pointer-events: none;
  }
</style>
