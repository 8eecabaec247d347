<script lang="ts">
  import type { RecipeVersion } from '../../shared/model/recipe-folder.ts';
  import { words } from '../lib/words.ts';
  import Mark from '../parts/mark.svelte';

  interface Props {
    version: RecipeVersion;
  }
  let { version }: Props = $props();
  const { test } = $derived(version);
  const mark = $derived.by(() => {
    if (test?.passed === false) return 'danger';
    return test === undefined || test.scope === 'part' ? 'todo' : 'ok';
  });
</script>

<!--
  A status line that says whether one of the user's recipes has passed `quorate recipe test`. A run of only some of the
  cases earns no check mark.
-->
<span class:c-danger={test?.passed === false}>
  <Mark kind={mark} size={12} />
  {words.recipe.test(test)}
</span>

<style>
  span {
    display: inline-flex;
    align-items: center;
    gap: 4px;
    white-space: nowrap;
  }
</style>
