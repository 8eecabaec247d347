<script lang="ts">
  import { untrack } from 'svelte';
  import type { ReviewedFile } from '../../shared/model/recipe-folder.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';

  /** One file in the recipe review dialog: its text, or its diff against the earlier version. */
  interface Props {
    file: ReviewedFile;
    startsOpen: boolean;
  }
  let { file, startsOpen }: Props = $props();

  const recipeWords = words.recipe;
  let isOpen = $state(untrack(() => startsOpen));
  let showsWholeFile = $state(false);
  const hasDiff = $derived(file.difference !== undefined);
  const showsDiff = $derived(hasDiff && !showsWholeFile);
  /** The CSS class of a line in a unified diff, by its first character. */
  const diffLineClasses: Readonly<Record<string, string>> = { '+': 'added', '-': 'removed', '@': 'place' };
</script>

{#snippet heading()}
  <code>{file.path}</code>
  {#if file.change !== undefined}<span class="t12" class:news={file.change !== 'same'}>
      {recipeWords.changeLabels[file.change]}
    </span>{/if}
{/snippet}

<!-- A file whose contents cannot be shown as text is only listed with its size. -->
{#if file.text === null}
  <p class="unshown">{@render heading()} <span class="t12 c-warn">{recipeWords.fileNotShown(file.bytes)}</span></p>
{:else}
  <details bind:open={isOpen}>
    <summary>{@render heading()}</summary>
    <!-- Long lines wrap, so that no code can be hidden far to the right. -->
    {#if isOpen && !showsDiff}
      <pre class="listing" role="group" aria-label={file.path}>{file.text}</pre>
    {:else if isOpen}
      <div class="listing" role="group" aria-label={recipeWords.changesOfFile(file.path)}>
        {#each file.difference ?? [] as line, index (index)}<p class={diffLineClasses[line.charAt(0)]}>{line}</p>{/each}
      </div>
    {/if}
    {#if hasDiff}
      <Button small kind="quiet" onclick={() => (showsWholeFile = !showsWholeFile)}>
        {showsWholeFile ? recipeWords.onlyChanges : recipeWords.wholeFile}
      </Button>
    {/if}
  </details>
{/if}

<style>
  summary,
  .unshown {
    padding: 3px 0;
    overflow-wrap: anywhere;
  }
  summary {
    cursor: pointer;
  }
  .unshown {
    padding-left: 14px;
  }
  span {
    margin-left: 4px;
  }
  .news {
    font-weight: var(--strong);
  }
  .listing {
    margin: 2px 0 4px;
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
  .added {
    background: var(--accent-soft);
  }
  .removed {
    background: var(--danger-soft);
  }
  .place {
    color: var(--ink-3);
  }
</style>
