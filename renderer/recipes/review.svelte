<script lang="ts">
  import { shortenHash, type RecipeReview, type ReviewedFile } from '../../shared/model/recipe-folder.ts';
  import type { Snippet } from 'svelte';
  import { words } from '../lib/words.ts';
  import Privileges from './privileges.svelte';
  import FileView from './reviewed-file.svelte';
  import TestLine from './test-line.svelte';

  /**
   * The body of the recipe review dialog: the recipe's name and version, its privileges, and its files, compared with
   * an earlier version if there is one.
   */
  interface Props {
    review: RecipeReview;
    /** Content shown below the privileges. */
    children: Snippet;
  }
  let { review, children }: Props = $props();

  const recipeWords = words.recipe;
  /** The maximum number of files that start expanded. More would make the dialog slow. */
  const maxExpandedFiles = 20;
  /** Whether a file should start expanded: in an update the changed files, and otherwise all but the Markdown files. */
  function isWorthReading({ path, change }: ReviewedFile): boolean {
    const isUnapprovedUpdate = review.earlier !== undefined && !review.approved;
    return isUnapprovedUpdate ? change !== 'same' : !path.endsWith('.md');
  }
  const expandedFiles = $derived(review.files.filter(isWorthReading).slice(0, maxExpandedFiles));
</script>

<dl>
  <dt>{recipeWords.name}</dt>
  <dd><code>{review.name}</code></dd>
  <dt>{recipeWords.summary}</dt>
  <dd>{review.summary}</dd>
  {#if review.folder !== undefined}
    <dt>{recipeWords.folder}</dt>
    <dd><code>{review.folder}</code></dd>
  {/if}
  <dt>{recipeWords.version}</dt>
  <dd class="version">
    <code title={review.hash}>{shortenHash(review.hash)}</code>
    {#if review.replaces !== undefined}<span class="sub t12">
        {recipeWords.replacesVersion(shortenHash(review.replaces))}
      </span>{/if}
    {#if review.origin !== 'shipped'}<span class="sub t12"><TestLine version={review} /></span>{/if}
  </dd>
</dl>

<section aria-label={recipeWords.privileges}>
  <h3>{recipeWords.privileges}</h3>
  <Privileges privileges={review.privileges} />
  {@render children()}
</section>

<section aria-label={recipeWords.files}>
  <h3>
    {recipeWords.files}
    {#if review.earlier !== undefined}<span class="sub t12">
        {recipeWords.comparedWith(shortenHash(review.earlier.hash))}
      </span>{/if}
  </h3>
  {#if review.partial}<p class="sub">{recipeWords.onlyRecipeFileKnown}</p>{/if}
  {#each review.files as file (file.path)}<FileView {file} startsOpen={expandedFiles.includes(file)} />{/each}
  {#each review.earlier?.removedFiles ?? [] as path (path)}
    <p class="removed"><code>{path}</code> <b class="t12">{recipeWords.removed}</b></p>
  {/each}
</section>

<style>
  dl {
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr);
    gap: 2px 16px;
    overflow-wrap: anywhere;
  }
  dt {
    color: var(--ink-3);
  }
  .version {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 12px;
  }
  section {
    margin-top: 16px;
  }
  h3 {
    margin-bottom: 4px;
  }
  h3 span,
  b {
    margin-left: 4px;
  }
  b {
    font-weight: var(--strong);
  }
  .removed {
    padding: 3px 0 3px 14px;
    overflow-wrap: anywhere;
  }
</style>
