<script lang="ts">
  import RefreshCw from '@lucide/svelte/icons/refresh-cw';
  import { isOwn } from '../../shared/model/recipe-folder.ts';
  import type { RecipeCard as Recipe } from '../../shared/rpc/rpc.ts';
  import { LabTasks } from '../lib/lab-tasks.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Notice from '../parts/notice.svelte';
  import Legend from './legend.svelte';
  import RecipeCard from './recipe-card.svelte';
  import RecipeCards from './recipe-cards.svelte';

  interface Props {
    /** Whether the first recipe has the primary button of the page. */
    hasPrimary: boolean;
    onOptions: (recipe: Recipe) => void;
    /** Shows an error under that title. */
    attempt: (title: string, work: () => Promise<void>) => Promise<void>;
  }
  let { hasPrimary, onOptions, attempt }: Props = $props();
  const shell = getShell();
  const tasks = new LabTasks(shell);

  /** Kind of the recipe whose deploy is being started. */
  let deploying = $state<string | null>(null);
  const { stores } = shell;
  /** How many recipes there are, for the time until they arrive. */
  const expected = 11;
  /** One row of the user's own recipes has drawings. More are smaller, and only two rows are shown at first. */
  const row = 3;
  let showsAll = $state(false);
  const own = $derived(stores.recipes?.filter(isOwn) ?? []);
  const included = $derived(stores.recipes?.filter((recipe) => !isOwn(recipe)) ?? []);
  const isCompact = $derived(own.length > row);

  async function deploy(recipe: Recipe): Promise<void> {
    deploying = recipe.kind;
    await attempt(words.home.notDeployed, () => tasks.deploy({ recipe: recipe.kind }));
    deploying = null;
  }
</script>

{#snippet card(recipe: Recipe, compact: boolean)}
  <RecipeCard
    {recipe}
    {compact}
    primary={hasPrimary && recipe === (own[0] ?? included[0])}
    enabled={shell.canDeploy && deploying === null}
    busy={deploying === recipe.kind}
    onDeploy={() => void deploy(recipe)}
    onOptions={() => onOptions(recipe)}
  />
{/snippet}

<!-- It stands above the first drawings. -->
{#if !isCompact}<Legend />{/if}
{#if stores.recipesError !== null && stores.recipes === null}
  <Notice kind="warn" title={words.home.noRecipes} text={stores.recipesError.message}>
    {#snippet actions()}
      <Button small icon={RefreshCw} onclick={() => void stores.loadRecipes()}>{words.common.lookAgain}</Button>
    {/snippet}
  </Notice>
{:else if stores.recipes === null}
  <RecipeCards count={expected}>
    {#each { length: expected }, place (place)}<div class="place" aria-hidden="true"></div>{/each}
  </RecipeCards>
{:else}
  {#if own.length > 0}
    <div class="own" role="group" aria-label={words.recipe.own}>
      <div class="head">
        <b>{words.recipe.own}</b>
        {#if own.length > 2 * row}
          <Button small kind="quiet" aria-expanded={showsAll} onclick={() => (showsAll = !showsAll)}
            >{showsAll ? words.common.showFewer : words.common.showAll(own.length)}</Button
          >
        {/if}
      </div>
      <RecipeCards count={row} compact={isCompact}>
        {#each showsAll ? own : own.slice(0, 2 * row) as recipe (recipe.kind)}{@render card(recipe, isCompact)}{/each}
      </RecipeCards>
    </div>
    <div class="head"><b>{words.recipe.included}</b></div>
    {#if isCompact}<Legend />{/if}
  {/if}
  <RecipeCards count={included.length}>
    {#each included as recipe (recipe.kind)}{@render card(recipe, false)}{/each}
  </RecipeCards>
{/if}

<style>
  .own {
    margin-bottom: 16px;
  }
  .head {
    display: flex;
    align-items: center;
    gap: 8px;
    min-height: 24px;
    margin-bottom: 6px;
  }
  .place {
    border: 1px solid var(--line);
    border-radius: var(--r-8);
  }
</style>
