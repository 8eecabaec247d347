<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { MarkKind } from './kinds.ts';
  import Mark from './mark.svelte';
  import Unbroken from './unbroken.svelte';

  /** One step of a plan: its status, its title with a remark at the right, and the product's command. */
  interface Props {
    mark: MarkKind;
    /** The accessible name of the mark. */
    status: string;
    title: string;
    aside: string;
    command?: string | undefined;
    isStrong?: boolean;
    children?: Snippet;
  }
  let { mark, status, title, aside, command, isStrong = false, children }: Props = $props();
</script>

<div class="line" class:todo={mark === 'todo'}>
  <Mark kind={mark} size={14} name={status} />
  <span class="title" class:strong={isStrong}><Unbroken text={title} /></span>
  <span class="aside t12">{aside}</span>
  {#if command}<code title={command}><Unbroken text={command} /></code>{/if}
  {#if children}<div class="more">{@render children()}</div>{/if}
</div>

<style>
  .line {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr) auto;
    gap: 1px 10px;
    align-items: start;
  }
  .line > :global(.mark) {
    margin-top: 3px;
  }
  .strong {
    font-weight: var(--strong);
  }
  .todo .title {
    color: var(--ink-2);
  }
  .aside {
    padding-top: 2px;
    color: var(--ink-2);
    white-space: nowrap;
  }
  code,
  .more {
    grid-column: 2 / -1;
    min-width: 0;
  }
  code {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
    overflow: hidden;
    color: var(--ink-2);
    font-size: 12px;
    line-height: 17px;
    overflow-wrap: anywhere;
  }
</style>
