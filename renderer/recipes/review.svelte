<script lang="ts">
  import { shortHash, type RecipeReview, type ReviewedFile } from '../../shared/model/recipe-folder.ts';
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

  const text = words.recipe;
  /** The maximum number of files that start expanded. More would make the dialog slow. */
  const maxExpandedFiles = 20;
  /**
   * Whether a file should start expanded. While the user reviews an unapproved update of an earlier version, the
   * changed files matter. Otherwise, all files except Markdown files matter.
   */
  const isWorthReading = ({ path, change }: ReviewedFile) =>
    review.earlier === undefined || review.approved ? !path.endsWith('.md') : change !== 'same';
  const expandedFiles = $derived(review.files.filter(isWorthReading).slice(0, maxExpandedFiles));
</script>

<dl>
  <dt>{text.name}</dt>
  <dd><code>{review.name}</code></dd>
  <dt>{text.summary}</dt>
  <dd>{review.summary}</dd>
  {#if review.folder !== undefined}
    <dt>{text.folder}</dt>
    <dd><code>{review.folder}</code></dd>
  {/if}
  <dt>{text.version}</dt>
  <dd class="version">
    <code title={review.hash}>{shortHash(review.hash)}</code>
    {#if review.replaces !== undefined}<span class="sub t12">{text.replaces(shortHash(review.replaces))}</span>{/if}
    {#if review.origin !== 'shipped'}<span class="sub t12"><TestLine version={review} /></span>{/if}
  </dd>
</dl>

<section aria-label={text.privileges}>
  <h3>{text.privileges}</h3>
  <Privileges privileges={review.privileges} />
  {@render children()}
</section>

<section aria-label={text.files}>
  <h3>
    {text.files}
    {#if review.earlier !== undefined}<span class="sub t12">
        {text.comparedWith(shortHash(review.earlier.hash))}
      </span>{/if}
  </h3>
  {#if review.partial}<p class="sub">{text.partial}</p>{/if}
  {#each review.files as file (file.path)}<FileView {file} startsOpen={expandedFiles.includes(file)} />{/each}
  {#each review.earlier?.removedFiles ?? [] as path (path)}
    <p class="removed"><code>{path}</code> <b class="t12">{text.removed}</b></p>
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
