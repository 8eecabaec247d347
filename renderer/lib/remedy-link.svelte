<script lang="ts">
  import type { Remedy } from '../../shared/verdict/remedy.ts';
  import { formatRemedyTitle } from '../../shared/text/remedy-title.ts';
  import { getShell } from './shell.svelte.ts';
  import { RemedyRunner } from './remedies.ts';
  import { words } from './words.ts';

  /** An inline button inside a sentence that applies a remedy to a lab. */
  interface Props {
    lab: string;
    remedy: Remedy;
    /** Whether to show only the remedy's title in bold, because its button is elsewhere. */
    isName?: boolean;
  }
  let { lab, remedy, isName: showsTitleOnly = false }: Props = $props();

  const shell = getShell();
  const recipe = $derived(shell.stores.recipe(shell.stores.lab(lab)?.recipe ?? ''));
  // The lab's recipe is unknown until the list of labs has arrived. Meanwhile, the actions of all recipes are used.
  const actions = $derived(recipe?.actions ?? shell.stores.recipes?.flatMap((anyRecipe) => anyRecipe.actions) ?? []);
</script>

{#if showsTitleOnly}<b>{formatRemedyTitle(remedy, actions).replace(/…$/, '')}</b>{:else}<button
    type="button"
    data-remedy={remedy.do}
    onclick={() => void new RemedyRunner(shell).apply(lab, remedy)}
  >
    {remedy.do === 'heal' ? words.healLab : formatRemedyTitle(remedy, actions)}
  </button>{/if}

<style>
  button {
    max-width: 100%;
    min-height: 24px;
    margin: 1px 0;
    padding: 2px 8px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink);
    font: var(--regular) var(--t-12) var(--sans);
    text-align: left;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  button:hover {
    background: var(--hover);
  }
</style>
