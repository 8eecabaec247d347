<script lang="ts">
  import type { MarkKind } from '../parts/kinds.ts';
  import Mark from '../parts/mark.svelte';
  import Unbroken from '../parts/unbroken.svelte';
  import Part from './part.svelte';

  interface Props {
    title: string;
    /** `time` stands at the end of its line. */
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
