<script lang="ts">
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Notice from '../parts/notice.svelte';

  /** If the user has allowed the need of a built-in recipe, says so, and lets them withdraw that. */
  interface Props {
    /** The recipe's `kind`. */
    recipe: string;
  }
  let { recipe }: Props = $props();
  const shell = getShell();
  const consent = $derived(shell.stores.recipe(recipe)?.consent);

  const withdraw = (need: string): Promise<void> =>
    shell.awaitOrShowError(shell.client.call('recipe.disallow', { recipe, need }));
</script>

{#if consent?.isGiven}
  <Notice kind="warn" title={words.needConsent.given} text={words.needConsent.afterWithdrawal}>
    {#snippet actions()}
      <Button small onclick={() => void withdraw(consent.need)}>{words.needConsent.withdraw}</Button>
    {/snippet}
  </Notice>
{/if}
