<script lang="ts">
  import FileText from '@lucide/svelte/icons/file-text';
  import List from '@lucide/svelte/icons/list';
  import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
  import ChallengesTile from '../challenge/home-tile.svelte';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Cards from '../walkthrough/cards.svelte';
  import { chooseWalkthrough } from '../walkthrough/open-file.ts';
  import { isWalkthroughFinished } from '../walkthrough/walkthrough-tasks.ts';
  import HomeSection from './home-section.svelte';
  import { groupIntoCourseParts } from './learn.ts';

  /**
   * The walkthroughs section of the home page: the next walkthrough, and a tile with the progress for each part of the
   * course. A tile opens a dialog that lists its walkthroughs. The last tile is that of the challenges.
   */
  interface Props {
    cards: readonly WalkthroughCard[];
    /** The walkthrough to offer next. Missing if none is left. */
    nextWalkthrough: WalkthroughCard | undefined;
    /** Runs `work`, and shows its error under that title. */
    runReportingErrors: (title: string, work: () => Promise<void>) => Promise<void>;
  }
  let { cards, nextWalkthrough, runReportingErrors }: Props = $props();
  const shell = getShell();
  const text = words.walkthrough;

  /** How many progress bars, one per walkthrough, fit on a tile. */
  const maxBars = 6;
  const allParts = '';
  /** The title of the part that the dialog lists, or `allParts`. Null while the dialog is closed. */
  let openedPart = $state<string | null>(null);
  const parts = $derived(groupIntoCourseParts(cards));
  /**
   * The parts that get a tile. The first built-in walkthrough is a part by itself and gets no tile, since it is offered
   * anyway until it is finished.
   */
  const tiledParts = $derived(
    parts.filter((part, index) => {
      const isIntroduction = index === 0 && part.cards.length <= 1 && part.cards[0]?.shipped;
      return !isIntroduction;
    }),
  );
  const listedParts = $derived(parts.filter(({ title }) => openedPart === allParts || title === openedPart));
</script>

<HomeSection
  id="learn"
  title={text.homeSectionTitle}
  note={text.homeSectionNote(cards.length, cards.filter(isWalkthroughFinished).length)}
  isRegion
>
  {#snippet actions()}
    <Button small kind="quiet" icon={List} onclick={() => (openedPart = allParts)}>{text.openListDialog}</Button>
    <Button
      small
      kind="quiet"
      icon={FileText}
      onclick={() => void runReportingErrors(text.cannotOpen, () => chooseWalkthrough(shell))}
    >
      {text.openFile}
    </Button>
  {/snippet}
  <div class="learn">
    {#if nextWalkthrough !== undefined}<Cards cards={[nextWalkthrough]} variant="next" {runReportingErrors} />{/if}
    <ul class="parts" class:alone={nextWalkthrough === undefined}>
      {#each tiledParts as { title, topic, goal, cards: partCards } (title)}
        {@const progressText = text.finishedCount(partCards.filter(isWalkthroughFinished).length, partCards.length)}
        <li>
          <button
            type="button"
            aria-haspopup="dialog"
            title="{title}. {progressText}"
            onclick={() => (openedPart = title)}
          >
            <b class="cut">{topic}</b>
            <span class="bars" aria-hidden="true">
              {#each partCards.slice(0, maxBars) as card (card.name)}<i class:done={isWalkthroughFinished(card)}
                ></i>{/each}
            </span>
            <span class="goal dim t12 cut" title={goal || progressText}>{goal || progressText}</span>
            {#if goal !== ''}<span class="unseen">{progressText}</span>{/if}
          </button>
        </li>
      {/each}
      <li><ChallengesTile /></li>
    </ul>
  </div>
</HomeSection>

{#if openedPart !== null}
  <Dialog
    open
    title={openedPart === allParts ? text.listDialogTitle : openedPart}
    lead={text.listDialogLead}
    width={680}
    onClose={() => (openedPart = null)}
  >
    {#each listedParts as part (part.title)}
      {#if openedPart === allParts}<h3>{part.title}</h3>{/if}
      <Cards cards={part.cards} variant="row" course={cards} {runReportingErrors} />
    {/each}
    {#snippet actions()}<Button onclick={() => (openedPart = null)}>{words.common.close}</Button>{/snippet}
  </Dialog>
{/if}

<style>
  .learn {
    display: grid;
    grid-template: minmax(0, 1fr) / repeat(3, minmax(0, 1fr));
    gap: var(--between);
  }
  .parts {
    display: grid;
    grid-column: span 2;
    grid-template-rows: repeat(2, minmax(0, 1fr));
    grid-auto-columns: minmax(0, 1fr);
    grid-auto-flow: column;
    overflow: hidden;
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
  }
  .alone {
    grid-column: span 3;
  }
  li {
    box-shadow: 1px 1px 0 var(--line);
    margin: 0 1px 1px 0;
  }
  button {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 2px 8px;
    align-content: center;
    align-items: center;
    width: 100%;
    height: 100%;
    padding: 0 var(--inside);
    border: 0;
    background: none;
    text-align: left;
    outline-offset: -3px;
    cursor: pointer;
  }
  button:hover {
    background: var(--sunken);
  }
  .goal {
    grid-column: span 2;
  }
  .bars {
    display: flex;
    gap: 3px;
  }
  i {
    width: 12px;
    height: 4px;
    border-radius: 2px;
    background: var(--line-2);
  }
  @media (max-width: 1199px) {
    i {
      width: 6px;
    }
  }
  .done {
    background: var(--accent);
  }
  h3 {
    margin: 16px 0 4px;
    color: var(--ink-2);
  }
  h3:first-child {
    margin-top: 4px;
  }
</style>
