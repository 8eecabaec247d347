<script lang="ts">
  import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Card from './card.svelte';
  import { WalkthroughTasks } from './walkthrough-tasks.ts';

  interface Props {
    cards: readonly WalkthroughCard[];
    /** Shows them without the parts of the course, as the main thing to do on the page. */
    featured?: boolean;
    /** Shows an error under that title. */
    attempt: (title: string, work: () => Promise<void>) => Promise<void>;
  }
  let { cards, featured = false, attempt }: Props = $props();
  const shell = getShell();
  const tasks = new WalkthroughTasks(shell);
  let starting = $state<string | null>(null);
  const groups = $derived([...new Set(cards.map(({ group }) => group))]);

  async function start(card: WalkthroughCard): Promise<void> {
    starting = card.name;
    await attempt(words.walkthrough.startName(card.title), () => tasks.start(card));
    starting = null;
  }
</script>

{#snippet list(some: readonly WalkthroughCard[])}
  <ul class:featured>
    {#each some as card (card.name)}
      <Card
        {card}
        {featured}
        number={featured || card.group === undefined ? undefined : cards.indexOf(card) + 1}
        enabled={shell.canDeploy && starting === null}
        busy={starting === card.name}
        onStart={() => void start(card)}
      />
    {/each}
  </ul>
{/snippet}

{#if featured}
  {@render list(cards)}
{:else}
  <div class="course">
    {#each groups as group (group ?? '')}
      <div>
        <h2>{group ?? words.walkthrough.ownFiles}</h2>
        {@render list(cards.filter((card) => card.group === group))}
      </div>
    {/each}
  </div>
{/if}

<style>
  .course {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 20px;
  }
  h2 {
    margin-bottom: 8px;
  }
  ul:not(.featured) {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(440px, 100%), 1fr));
    gap: 12px;
  }
</style>
