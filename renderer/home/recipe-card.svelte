<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import { isOwn } from '../../shared/model/recipe-folder.ts';
  import type { RecipeCard } from '../../shared/rpc/rpc.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import type { MenuItem } from '../parts/kinds.ts';
  import Menu from '../parts/menu.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { removeRecipe } from '../recipes/remove-recipe.ts';
  import TestLine from '../recipes/test-line.svelte';
  import ImageFailure from './image-failure.svelte';
  import RecipeDrawing from './recipe-drawing.svelte';

  interface Props {
    recipe: RecipeCard;
    /** Without its drawing. */
    compact: boolean;
    /** Whether this card has the primary button of the page. */
    primary: boolean;
    /** False while there is no engine. */
    enabled: boolean;
    busy: boolean;
    onDeploy: () => void;
    onOptions: () => void;
  }
  let { recipe, compact, primary, enabled, busy, onDeploy, onOptions }: Props = $props();

  const shell = getShell();
  const image = $derived.by(() => {
    if (recipe.imageError !== undefined) return '';
    const isLater = recipe.version !== undefined && recipe.image === 'to-build';
    return isLater ? words.home.imageLater : words.home.image[recipe.image];
  });
  const items: readonly MenuItem[] = [
    {
      id: 'show',
      title: words.recipe.show,
      run: () => void shell.recipeDialogs.review({ source: { name: recipe.kind }, purpose: 'show' }),
    },
    { id: 'remove', title: words.recipe.remove, danger: true, run: () => void removeRecipe(shell, recipe) },
  ];
</script>

<article class="card" class:compact aria-label={recipe.title}>
  {#if !compact}<RecipeDrawing {recipe} />{/if}
  <header>
    <h2>{recipe.title}</h2>
    {#if isOwn(recipe)}
      <Menu {items} name={words.common.more(recipe.title)}>
        {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
      </Menu>
    {/if}
  </header>
  {#if recipe.imageError === undefined}
    <div class="about">
      {#if recipe.purpose !== undefined && !compact}<p>{recipe.purpose}</p>{/if}
      <p class="sub t12">{recipe.summary}</p>
      {#if recipe.recreated !== undefined}<p class="recreated t12"><RichText text={recipe.recreated} /></p>{/if}
      {#if recipe.version !== undefined && isOwn(recipe)}
        <p class="sub t12 own"><code>{recipe.kind}</code><TestLine version={recipe.version} /></p>
      {/if}
    </div>
  {:else}
    <ImageFailure recipe={recipe.title} error={recipe.imageError} />
  {/if}
  <footer>
    <span class="facts">
      {words.home.nodes(recipe.defaultNodes)}
      {#if image === ''}<span class="drawn">· {words.home.databases(recipe.databases.length)}</span>
      {:else}· {image}{/if}
    </span>
    <Button kind="quiet" disabled={!enabled} aria-label="{words.home.options} {recipe.title}" onclick={onOptions}
      >{words.home.options}</Button
    >
    <Button
      kind={primary ? 'primary' : 'plain'}
      disabled={!enabled}
      {busy}
      aria-label={words.home.deployName(recipe.title)}
      onclick={onDeploy}>{words.home.deployButton}</Button
    >
  </footer>
</article>

<style>
  .card {
    container: card / inline-size;
    display: grid;
    grid-template-rows: auto auto 1fr auto;
    overflow: hidden;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
  }
  .compact {
    grid-template-rows: auto 1fr auto;
  }
  header {
    display: flex;
    align-items: start;
    justify-content: space-between;
    gap: 8px;
    padding: 12px 16px 0;
  }
  header :global(.menu-button) {
    margin: -4px -8px -4px 0;
  }
  h2,
  p {
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .own {
    display: flex;
    flex-wrap: wrap;
    gap: 0 12px;
  }
  .about {
    display: grid;
    align-content: start;
    gap: 4px;
    padding: 2px 16px 0;
  }
  .recreated {
    padding-left: 8px;
    border-left: 2px solid var(--edge);
    color: var(--ink-2);
  }
  footer {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 10px 16px 14px;
  }
  .facts {
    flex: 1;
    min-width: 0;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  /* A narrow card has no room for all facts beside two buttons. */
  @container card (max-width: 340px) {
    .drawn {
      display: none;
    }
  }
  @media (max-height: 760px) {
    .card {
      grid-template-rows: auto 1fr auto;
    }
    footer {
      padding: 8px 16px 10px;
    }
  }
</style>
