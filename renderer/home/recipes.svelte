<script lang="ts">
  import RefreshCw from '@lucide/svelte/icons/refresh-cw';
  import type { RecipeCard as Recipe } from '../../shared/rpc/rpc.ts';
  import { LabTasks } from '../lib/lab-tasks.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Notice from '../parts/notice.svelte';
  import { columnsOf } from './columns.ts';
  import RecipeCard from './recipe-card.svelte';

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
  const expected = 8;
  const columns = $derived(columnsOf(stores.recipes?.length ?? expected));

  async function deploy(recipe: Recipe): Promise<void> {
    deploying = recipe.kind;
    await attempt(words.home.notDeployed, () => tasks.deploy({ recipe: recipe.kind }));
    deploying = null;
  }
</script>

{#if stores.recipesError !== null && stores.recipes === null}
  <Notice kind="warn" title={words.home.noRecipes} text={stores.recipesError.message}>
    {#snippet actions()}
      <Button small icon={RefreshCw} onclick={() => void stores.loadRecipes()}>{words.common.lookAgain}</Button>
    {/snippet}
  </Notice>
{:else}
  <div class="cards" style="--columns:{columns.wide};--columns-narrow:{columns.narrow}">
    {#if stores.recipes === null}
      {#each { length: expected }, place (place)}<div class="place" aria-hidden="true"></div>{/each}
    {:else}
      {#each stores.recipes as recipe, index (recipe.kind)}
        <RecipeCard
          {recipe}
          primary={index === 0 && hasPrimary}
          enabled={shell.canDeploy && deploying === null}
          busy={deploying === recipe.kind}
          onDeploy={() => void deploy(recipe)}
          onOptions={() => onOptions(recipe)}
        />
      {/each}
    {/if}
  </div>
{/if}

<style>
  .cards {
    display: grid;
    grid-template-columns: repeat(var(--columns), minmax(0, 1fr));
    /* The height of a card, so that nothing moves when the recipes arrive. */
    grid-auto-rows: minmax(288px, auto);
    gap: 16px;
  }
  .place {
    border: 1px solid var(--line);
    border-radius: var(--r-8);
  }
  @media (max-height: 760px) {
    .cards {
      grid-auto-rows: minmax(194px, auto);
    }
  }
  @media (max-width: 1200px) {
    .cards {
      grid-template-columns: repeat(var(--columns-narrow), minmax(0, 1fr));
      gap: 12px;
    }
  }
</style>
