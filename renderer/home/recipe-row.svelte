<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import SlidersHorizontal from '@lucide/svelte/icons/sliders-horizontal';
  import { isUserRecipe } from '../../shared/model/recipe-folder.ts';
  import type { RecipeCard } from '../../shared/model/recipe-card.ts';
  import type { ImageBuildProgress } from '../../shared/model/stored-image.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import type { MenuItem } from '../parts/kinds.ts';
  import Menu from '../parts/menu.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { confirmAndRemoveRecipe } from '../recipes/remove-recipe.ts';
  import TestLine from '../recipes/test-line.svelte';
  import { getRecipeGlyphs } from './drawing.ts';
  import ImageFailure from './image-failure.svelte';
  import ImageProgress from './image-progress.svelte';
  import { getRecipeTagline } from './recipe-groups.ts';
  import SmallDrawing from './small-drawing.svelte';

  /**
   * One recipe on the home page: a drawing of its default lab, its description, and the buttons that deploy it. The
   * user's own recipes also show their test status and a menu.
   */
  interface Props {
    recipe: RecipeCard;
    /** Set while the recipe's image is being built. */
    imageProgress: ImageBuildProgress | undefined;
    /** False while there is no engine, or while a deploy is starting. */
    canDeploy: boolean;
    isDeploying: boolean;
    onDeploy: () => void;
    onOptions: () => void;
  }
  let { recipe, imageProgress, canDeploy, isDeploying, onDeploy, onOptions }: Props = $props();

  const shell = getShell();
  const imageStatus = $derived.by(() => {
    if (imageProgress !== undefined) return words.home.imageProgress(imageProgress.part, imageProgress.partCount);
    if (recipe.imageError !== undefined) return '';
    // Only recipe folders have a version. Their images are not built in advance.
    const isBuiltOnDeploy = recipe.version !== undefined && recipe.image === 'to-build';
    return isBuiltOnDeploy ? words.home.imageBuiltOnDeploy : words.home.imageStatus[recipe.image];
  });
  const tagline = $derived(getRecipeTagline(recipe));
  const tooltip = $derived((recipe.summary === tagline ? [tagline] : [tagline, recipe.summary]).join('\n'));
  const menuItems: readonly MenuItem[] = [
    {
      id: 'show',
      title: words.recipe.showFiles,
      run: () => void shell.recipeDialogs.review({ source: { name: recipe.kind }, purpose: 'show' }),
    },
    { id: 'remove', title: words.recipe.remove, danger: true, run: () => void confirmAndRemoveRecipe(shell, recipe) },
  ];
</script>

<article aria-label={recipe.title}>
  <div class="tile"><SmallDrawing glyphsByNode={getRecipeGlyphs(recipe)} /></div>
  <div class="about">
    <div class="title">
      <h3>{recipe.title}</h3>
      {#if imageStatus !== ''}<span class="dim t11">{imageStatus}</span>{/if}
    </div>
    {#if imageProgress !== undefined}
      <ImageProgress recipeTitle={recipe.title} progress={imageProgress} />
    {:else if recipe.imageError === undefined}
      <p class="line sub t12" title={tooltip}>
        {tagline}
      </p>
    {:else}
      <ImageFailure recipeTitle={recipe.title} error={recipe.imageError} />
    {/if}
  </div>
  <div class="buttons">
    <Button
      disabled={!canDeploy}
      busy={isDeploying}
      aria-label={words.home.deployButtonLabel(recipe.title)}
      title={words.home.deployTooltip(recipe.defaultNodes)}
      onclick={onDeploy}
    >
      {words.home.deployButton}
    </Button>
    <Button
      icon={SlidersHorizontal}
      disabled={!canDeploy}
      name={words.home.options}
      aria-label="{words.home.options} {recipe.title}"
      onclick={onOptions}
    />
  </div>
  {#if recipe.recreated !== undefined}<p class="more dim t11"><RichText text={recipe.recreated} /></p>{/if}
  {#if recipe.version !== undefined && isUserRecipe(recipe)}
    <div class="more own sub t11">
      <span class="grow"><code>{recipe.kind}</code><TestLine version={recipe.version} /></span>
      <Menu items={menuItems} label={words.common.moreAbout(recipe.title)}>
        {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
      </Menu>
    </div>
  {/if}
</article>

<style>
  /* The height is chosen so that four rows fill a group. */
  article {
    display: grid;
    flex: 0 0 auto;
    grid-template-columns: auto minmax(0, 1fr) auto;
    align-content: center;
    align-items: center;
    min-height: 25%;
    padding: 3px 12px 3px var(--inside);
    border-top: 1px solid var(--line);
  }
  article:first-child {
    border: 0;
  }
  .tile {
    display: grid;
    grid-area: 1 / 1 / span 2;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    place-items: center;
    width: 44px;
    height: 44px;
    margin-right: 12px;
    padding: 4px;
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    background: var(--sunken);
  }
  .about {
    grid-area: 1 / 2;
    padding-right: 8px;
  }
  /* Without a third line, the text and the buttons are centred vertically beside the drawing. */
  article:not(:has(.more)) > :is(.about, .buttons) {
    grid-row: 1 / span 2;
  }
  .line {
    display: -webkit-box;
    overflow: hidden;
    overflow-wrap: anywhere;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }
  article:has(.more) .line,
  .title:has(span) + .line {
    -webkit-line-clamp: 1;
    line-clamp: 1;
  }
  .title {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 8px;
  }
  h3,
  .more {
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .more {
    grid-area: 2 / 2 / auto / span 2;
  }
  .more :global(code) {
    font-size: 11px;
  }
  .own,
  .own > span {
    display: flex;
    align-items: center;
    gap: 0 8px;
  }
  .own > span {
    flex-wrap: wrap;
  }
  .own :global(.menu-button) {
    height: 24px;
  }
  .buttons {
    display: flex;
    grid-area: 1 / 3;
  }
  .buttons > :global(:first-child) {
    padding: 0 10px;
    border-radius: var(--r-4) 0 0 var(--r-4);
  }
  .buttons > :global(:last-child) {
    margin-left: -1px;
    border-radius: 0 var(--r-4) var(--r-4) 0;
  }
  .buttons > :global(:focus-visible) {
    z-index: 1;
  }
  /* With room for the note beside them, the buttons are level with those of the other groups. */
  @container recipes (min-width: 420px) {
    p.more {
      grid-column: 2;
    }
    article:not(:has(.own)) > .buttons {
      grid-row: 1 / span 2;
    }
  }
  @container recipes (max-width: 380px) {
    .tile {
      display: none;
    }
  }
</style>
