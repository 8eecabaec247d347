<script lang="ts">
  import type { WalkthroughInline } from '../../shared/walkthrough/walkthrough.ts';
  import Unbroken from '../parts/unbroken.svelte';
  import Self from './inline.svelte';
  import { getWalkthrough } from './context.ts';

  /**
   * Renders inline Markdown in a walkthrough. A `pointer` is text that refers to something in the lab: hovering over it
   * highlights that target, and a click selects the target.
   */
  interface Props {
    content: readonly WalkthroughInline[];
  }
  let { content }: Props = $props();
  const walkthrough = getWalkthrough();
  const tagByPartType = { strong: 'strong', emphasis: 'em', deleted: 'del' } as const;
</script>

{#each content as part, index (index)}
  {#if part.type === 'text'}<Unbroken text={part.text} />
  {:else if part.type === 'code'}<code><Unbroken text={part.text} /></code>
  {:else if part.type === 'link'}<button
      class="words link"
      title={part.url}
      onclick={() => walkthrough.openLink(part.url)}
    >
      <Self content={part.content} />
    </button>
  {:else if part.type === 'pointer'}<button
      class="words pointer"
      onpointerenter={() => walkthrough.highlightTarget(part.to)}
      onpointerleave={() => walkthrough.highlightTarget(null)}
      onfocus={() => walkthrough.highlightTarget(part.to)}
      onblur={() => walkthrough.highlightTarget(null)}
      onclick={() => walkthrough.selectTarget(part.to)}
    >
      <Self content={part.content} />
    </button>
  {:else}<svelte:element this={tagByPartType[part.type]}><Self content={part.content} /></svelte:element>{/if}
{/each}

<style>
  .words {
    display: inline;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    text-align: left;
    cursor: pointer;
  }
  .link {
    text-decoration: underline;
  }
  .pointer {
    text-decoration: underline dotted;
    text-underline-offset: 3px;
  }
</style>
