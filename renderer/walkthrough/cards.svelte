<script lang="ts">
  import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Card, { type CardForm } from './card.svelte';
  import { WalkthroughTasks } from './walkthrough-tasks.ts';

  /** A list of walkthrough cards on Home. It starts the one that the user chooses. */
  interface Props {
    cards: readonly WalkthroughCard[];
    form: CardForm;
    /** All walkthroughs in order, from which the shipped ones get their numbers. */
    course?: readonly WalkthroughCard[];
    /** Runs `work`, and shows any error under the given title. */
    attempt: (title: string, work: () => Promise<void>) => Promise<void>;
  }
  let { cards, form, course, attempt }: Props = $props();
  const shell = getShell();
  const tasks = new WalkthroughTasks(shell);
  let starting = $state<string | null>(null);

  async function start(card: WalkthroughCard): Promise<void> {
    starting = card.name;
    await attempt(words.walkthrough.startName(card.title), () => tasks.start(card));
    starting = null;
  }
</script>

<ul>
  {#each cards as card (card.name)}
    <Card
      {card}
      {form}
      number={course === undefined || card.group === undefined ? undefined : course.indexOf(card) + 1}
      enabled={shell.canDeploy && starting === null}
      busy={starting === card.name}
      onStart={() => void start(card)}
    />
  {/each}
</ul>

<style>
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
  }
</style>
