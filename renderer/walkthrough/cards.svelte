<script lang="ts">
  import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Card, { type WalkthroughCardVariant } from './card.svelte';
  import { WalkthroughTasks } from './walkthrough-tasks.ts';

  /** A list of walkthrough cards on Home. It starts the one that the user chooses. */
  interface Props {
    cards: readonly WalkthroughCard[];
    variant: WalkthroughCardVariant;
    /** All walkthroughs in order, from which the shipped ones get their numbers. */
    course?: readonly WalkthroughCard[];
    /** Runs `work`, and shows any error under the given title. */
    runReportingErrors: (title: string, work: () => Promise<void>) => Promise<void>;
  }
  let { cards, variant, course, runReportingErrors }: Props = $props();
  const shell = getShell();
  const tasks = new WalkthroughTasks(shell);
  let startingCardName = $state<string | null>(null);

  async function start(card: WalkthroughCard): Promise<void> {
    startingCardName = card.name;
    await runReportingErrors(words.walkthrough.startName(card.title), () => tasks.start(card));
    startingCardName = null;
  }
</script>

<ul>
  {#each cards as card (card.name)}
    <Card
      walkthrough={card}
      {variant}
      courseNumber={course === undefined || card.group === undefined ? undefined : course.indexOf(card) + 1}
      canStart={shell.canDeploy && startingCardName === null}
      isStarting={startingCardName === card.name}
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
