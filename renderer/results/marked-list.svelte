<script lang="ts">
  import type { MarkKind } from '../parts/kinds.ts';
  import Mark from '../parts/mark.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import Part from './part.svelte';

  /** A titled list in a result's report. Each line has a status mark, a text or link, and a time. */
  interface Props {
    title: string;
    /** The lines. `time` is shown at the right end. */
    lines: readonly { mark: MarkKind | null; text: string; time: string; href?: string }[];
  }
  let { title, lines }: Props = $props();
</script>

{#if lines.length > 0}
  <Part {title}>
    <ul aria-label={title}>
      {#each lines as { mark, text, time, href }, index (index)}
        <li>
          <span class="sign">
            {#if mark !== null}<Mark kind={mark} />{/if}
          </span>
          {#if href === undefined}<span><Unbroken {text} /></span>{:else}<a {href}><Unbroken {text} /></a>{/if}
          <span class="sub figures">{time}</span>
        </li>
      {/each}
    </ul>
  </Part>
{/if}

<style>
  li {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr) auto;
    gap: 8px;
    padding: 6px 0;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  .sign {
    display: flex;
    align-items: center;
    height: 20px;
  }
  a {
    justify-self: start;
  }
</style>
