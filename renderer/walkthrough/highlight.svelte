<script lang="ts">
  import type { PointerTarget } from '../../shared/walkthrough/walkthrough.ts';
  import { getLab } from '../lab/lab-state.svelte.ts';
  import type { WalkthroughState } from './walkthrough-state.svelte.ts';

  /** A frame around the node, database or headline that the hovered or focused words of a walkthrough refer to. */
  interface Props {
    walkthrough: WalkthroughState;
  }
  let { walkthrough }: Props = $props();
  const lab = getLab();
  let box = $state.raw<DOMRect | null>(null);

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
      box = null;
      return;
    }
    let frame = 0;
    const follow = () => {
      const rect = findElement(target)?.getBoundingClientRect() ?? null;
      const hasChanged = rect === null || rect.left !== box?.left || rect.top !== box.top || rect.width !== box.width;
      if (hasChanged) box = rect;
      frame = requestAnimationFrame(follow);
    };
    frame = requestAnimationFrame(follow);
    return () => cancelAnimationFrame(frame);
  });
</script>

{#if box !== null}
  <div
    class="highlight"
    aria-hidden="true"
    style="left:{box.left - 4}px;top:{box.top - 4}px;width:{box.width + 8}px;height:{box.height + 8}px"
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
