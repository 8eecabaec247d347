<script lang="ts">
  import type { RecipeVersion } from '../../shared/model/recipe-folder.ts';
  import { words } from '../lib/words.ts';
  import Mark from '../parts/mark.svelte';

  interface Props {
    version: RecipeVersion;
  }
  let { version }: Props = $props();
  const { test: testResult } = $derived(version);
  const mark = $derived.by(() => {
    if (testResult?.passed === false) return 'danger';
    const hasRunAllCases = testResult !== undefined && testResult.scope !== 'part';
    return hasRunAllCases ? 'ok' : 'todo';
  });
</script>

<!--
  A status line that says whether one of the user's recipes has passed `quorate recipe test`. A run of only some of the
  cases earns no check mark.
-->
<span class:c-danger={testResult?.passed === false}>
  <Mark kind={mark} size={12} />
  {words.recipe.testResult(testResult)}
</span>

<style>
  span {
    display: inline-flex;
    align-items: center;
    gap: 4px;
    white-space: nowrap;
  }
</style>
