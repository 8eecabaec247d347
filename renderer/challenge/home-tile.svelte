<script lang="ts">
  import Puzzle from '@lucide/svelte/icons/puzzle';
  import { challengeLevels, type RecipeChallengeCounts } from '../../shared/model/challenge.ts';
  import { trackLatestResponse } from '../lib/latest-response.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Icon from '../parts/icon.svelte';

  // The tile on Home that shows how many challenges are solved, and opens the dialog that starts one.
  const shell = getShell();
  const text = words.challenge;
  // The dialog makes the same call, and shows its error.
  const offers = trackLatestResponse(() => shell.client.call('challenge.list', {}));
  const sumOver = (recipes: readonly RecipeChallengeCounts[], key: 'counts' | 'solved') =>
    recipes.flatMap((recipe) => challengeLevels.map((level) => recipe[key][level])).reduce((a, b) => a + b, 0);
  const totalCount = $derived(sumOver(offers.value ?? [], 'counts'));
  const solvedCount = $derived(sumOver(offers.value ?? [], 'solved'));
</script>

<button type="button" aria-haspopup="dialog" title={text.lead} onclick={() => (shell.isChallengeDialogOpen = true)}>
  <b>{text.openDialog}<Icon icon={Puzzle} /></b>
  <span class="sub t12 cut">{totalCount === 0 ? text.homeLead : text.solvedCount(solvedCount, totalCount)}</span>
</button>

<style>
  button {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 2px;
    align-content: center;
    width: 100%;
    height: 100%;
    padding: 0 var(--inside);
    border: 0;
    background: var(--accent-soft);
    text-align: left;
    outline-offset: -3px;
    cursor: pointer;
  }
  button:hover {
    background: var(--sunken);
  }
  b {
    display: flex;
    justify-content: space-between;
    align-items: center;
    color: var(--accent);
  }
</style>
