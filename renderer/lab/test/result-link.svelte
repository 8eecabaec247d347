<script lang="ts">
  import type { RunView } from '../../../shared/model/run.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Button from '../../parts/button.svelte';
  import { findResultRoute, findStoredResult } from '../../results/links.ts';
  import { labWords } from '../words.ts';

  /** The button in a finished trial's card that opens its stored result. It is hidden if no result was stored. */
  interface Props {
    /** The run of a drill, a proof or an experiment. */
    run: RunView;
  }
  let { run }: Props = $props();

  const shell = getShell();
  const route = $derived(findStoredResult(shell, run) === undefined ? null : findResultRoute(run));
</script>

{#if route !== null}<Button small onclick={() => shell.router.go(route)}>{labWords.test.showResult}</Button>{/if}
