<script lang="ts">
  import { parseOptionAmount } from '../../shared/amounts/parse-amount.ts';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import { challengeLevels, seedLimits, type ChallengeLevel } from '../../shared/model/challenge.ts';
  import { trackLatestResponse } from '../lib/latest-response.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Choice from '../parts/choice.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Failure from '../parts/failure.svelte';
  import Field from '../parts/field.svelte';

  // The dialog that starts a challenge. The user picks a level, optionally a seed, and the recipe to deploy.
  const shell = getShell();
  const text = words.challenge;
  const recipeOffers = trackLatestResponse(() => shell.client.call('challenge.list', {}));
  let level = $state<ChallengeLevel>('easy');
  let seed = $state('');
  let startingRecipe = $state<string | null>(null);
  let error = $state.raw<WireError | null>(null);
  /** The error to show below the form. An error about the seed appears at the seed's field instead. */
  const formError = $derived(error?.field === 'seed' ? null : (error ?? recipeOffers.error));
  const onClose = () => (shell.isChallengeDialogOpen = false);

  async function start(recipe: string): Promise<void> {
    [startingRecipe, error] = [recipe, null];
    try {
      const seedOption = seed.trim() === '' ? {} : { seed: parseOptionAmount('seed', seed.trim(), seedLimits) };
      const { lab, runId } = await shell.callWithRecipeApproval('challenge.start', { recipe, level, ...seedOption });
      shell.followRun(lab, runId, 'deploy');
      shell.router.go({ page: 'lab', lab });
      onClose();
    } catch (thrown) {
      if (toWireError(thrown).code !== 'cancelled') error = toWireError(thrown);
    } finally {
      startingRecipe = null;
    }
  }
</script>

<Dialog open title={text.title} lead={text.lead} width={680} {onClose}>
  <div class="levels" role="radiogroup" aria-label={text.level}>
    {#each challengeLevels as candidate (candidate)}
      <Choice
        group="level"
        title={text.levels[candidate]}
        note={text.levelNotes[candidate]}
        checked={level === candidate}
        onChoose={() => (level = candidate)}
      />
    {/each}
  </div>
  <Field title={text.seed} help={text.seedHelp} error={error?.field === 'seed' ? error.message : undefined}>
    {#snippet control({ id, describedBy, invalid })}
      <input
        {id}
        type="text"
        inputmode="numeric"
        aria-describedby={describedBy}
        aria-invalid={invalid}
        bind:value={seed}
      />
    {/snippet}
  </Field>
  {#if formError !== null}<Failure error={formError} />{/if}
  <ul>
    {#each recipeOffers.value ?? [] as { recipe, title, counts, solved } (recipe)}
      <li>
        <div class="grow">
          <b class="cut">{title}</b>
          <span class="dim t12">
            {solved[level] === 0 ? text.challengeCount(counts[level]) : text.solvedCount(solved[level], counts[level])}
          </span>
        </div>
        <Button
          small
          aria-label={text.startIn(title)}
          disabled={counts[level] === 0 || !shell.canDeploy}
          busy={startingRecipe === recipe}
          onclick={() => void start(recipe)}
        >
          {text.start}
        </Button>
      </li>
    {/each}
  </ul>
  {#snippet actions()}<Button onclick={onClose}>{words.common.close}</Button>{/snippet}
</Dialog>

<style>
  .levels {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: 8px;
    margin-bottom: 12px;
  }
  ul {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 0 24px;
    margin-top: 8px;
  }
  li {
    display: flex;
    gap: 8px;
    align-items: center;
    padding: 4px 0;
    border-top: 1px solid var(--line);
  }
  b {
    display: block;
  }
</style>
