<script lang="ts">
  import type { ReviewedPrivilege } from '../../shared/model/recipe-folder.ts';
  import { words } from '../lib/words.ts';
  import Mark from '../parts/mark.svelte';

  /** The privileges that a recipe folder requests, most dangerous first, in the recipe review dialog. */
  interface Props {
    privileges: readonly ReviewedPrivilege[];
  }
  let { privileges }: Props = $props();

  const recipeWords = words.recipe;
  const sortOrderByLevel = { host: 0, network: 1, usual: 2 } as const;
  const markByLevel = { host: 'danger', network: 'warn', usual: 'todo' } as const;
  const sortedPrivileges = $derived(
    privileges.toSorted((a, b) => sortOrderByLevel[a.level] - sortOrderByLevel[b.level]),
  );
</script>

{#if sortedPrivileges.length === 0}
  <p class="sub">{recipeWords.noPrivileges}</p>
{:else}
  <ul>
    {#each sortedPrivileges as { need, text: description, reason, level, isNew } (need)}
      <li class={level}>
        <Mark kind={markByLevel[level]} />
        <div>
          <p>
            <code>{need}</code>
            {#if level !== 'usual'}<b>{recipeWords.privilegeLevels[level]}</b>{/if}
            {#if isNew}<b class="new">{recipeWords.newBadge}</b>{/if}
          </p>
          <p>{description}</p>
          <p class="sub t12">{recipeWords.authorsReason(reason)}</p>
        </div>
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    display: grid;
    gap: 4px;
  }
  li {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 8px;
    padding: 6px 10px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    overflow-wrap: anywhere;
  }
  li > :global(svg) {
    margin-top: 2px;
  }
  .network {
    border-color: var(--warn-line);
    background: var(--warn-soft);
  }
  .host {
    border-color: var(--danger-line);
    background: var(--danger-soft);
  }
  b {
    margin-left: 4px;
    font-size: 12px;
  }
  .new {
    padding: 0 4px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
  }
</style>
