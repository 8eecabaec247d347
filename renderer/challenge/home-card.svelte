<script lang="ts">
  import Puzzle from '@lucide/svelte/icons/puzzle';
  import { challengeLevels, type RecipeChallengeCounts } from '../../shared/model/challenge.ts';
  import { trackLatestResponse } from '../lib/latest-response.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Icon from '../parts/icon.svelte';

  // The card on Home that shows how many challenges are solved, and opens the dialog that starts one.
  const shell = getShell();
  const text = words.challenge;
  // The dialog makes the same call, and shows its error.
  const offers = trackLatestResponse(() => shell.client.call('challenge.list', {}));
  const sumOver = (recipes: readonly RecipeChallengeCounts[], key: 'counts' | 'solved') =>
    recipes.flatMap((recipe) => challengeLevels.map((level) => recipe[key][level])).reduce((a, b) => a + b, 0);
  const totalCount = $derived(sumOver(offers.value ?? [], 'counts'));
  const solvedCount = $derived(sumOver(offers.value ?? [], 'solved'));
</script>

<button type="button" aria-haspopup="dialog" onclick={() => (shell.isChallengeDialogOpen = true)}>
  <b><Icon icon={Puzzle} />{text.openDialog}</b>
  <span class="sub t12">{text.homeLead}</span>
  <span class="progress dim t12">
    {#if totalCount > 0}
      {text.solvedCount(solvedCount, totalCount)}
      <i aria-hidden="true" style:--solved="{(100 * solvedCount) / totalCount}%"></i>
    {/if}
  </span>
</button>

<style>
  button {
    display: grid;
    gap: 4px;
    align-content: center;
    padding: 0 var(--inside);
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
    text-align: left;
    cursor: pointer;
  }
  button:hover {
    background: var(--sunken);
  }
  b,
  .progress {
    display: flex;
    gap: 8px;
    align-items: center;
  }
  b {
    font-size: 15px;
  }
  b :global(svg) {
    color: var(--accent);
  }
  .progress {
    height: 16px;
    white-space: nowrap;
  }
  i {
    flex: 1;
    height: 4px;
    border-radius: 2px;
    background: linear-gradient(to right, var(--accent) var(--solved), var(--line-2) 0);
  }
</style>
