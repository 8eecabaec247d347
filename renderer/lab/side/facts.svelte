<script lang="ts" module>
  /**
   * A name and its value in the side panel. Unless `plain` is set, the value is literal text that can be typed or was
   * printed by a program.
   */
  export interface Fact {
    readonly name: string;
    readonly value: string;
    readonly plain?: boolean;
    /** Dimmed text beside the value, e.g. the node that an id belongs to. */
    readonly dimmedNote?: string;
  }
</script>

<script lang="ts">
  import { words } from '../../lib/words.ts';
  import Unbroken from '../../parts/unbroken.svelte';
  import WholeWords from '../../parts/whole-words.svelte';

  /** A definition list of names and values, used throughout the side panel. */
  interface Props {
    facts: readonly Fact[];
    /** Further facts, which are hidden until the user expands them. */
    collapsedFacts?: readonly Fact[];
  }
  let { facts, collapsedFacts = [] }: Props = $props();
</script>

{#snippet factList(listedFacts: readonly Fact[])}
  <dl>
    {#each listedFacts as fact, index (index)}
      <dt><WholeWords text={fact.name} /></dt>
      <dd class:plain={fact.plain}>
        {#if fact.plain}<Unbroken text={fact.value} />{:else}<WholeWords text={fact.value} />{/if}
        {#if fact.dimmedNote}<span class="dim"><WholeWords text={fact.dimmedNote} /></span>{/if}
      </dd>
    {/each}
  </dl>
{/snippet}

{@render factList(facts)}
{#if collapsedFacts.length > 0}
  <details>
    <summary>{words.common.countMore(collapsedFacts.length)}</summary>
    {@render factList(collapsedFacts)}
  </details>
{/if}

<style>
  dl {
    display: grid;
    grid-template-columns: 96px minmax(0, 1fr);
    gap: 2px 8px;
    font-size: 12px;
    line-height: 18px;
  }
  summary {
    margin-top: 4px;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
    cursor: pointer;
  }
  dt {
    color: var(--ink-3);
    overflow-wrap: anywhere;
  }
  dd {
    font-family: var(--mono);
    overflow-wrap: anywhere;
  }
  dd .dim {
    display: inline-block;
  }
  dd.plain {
    font-family: var(--sans);
  }
</style>
