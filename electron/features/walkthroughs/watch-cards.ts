import type { LabSummary } from '../../../shared/model/lab.ts';
import type { Walkthrough, WalkthroughCard } from '../../../shared/walkthrough/walkthrough.ts';
import { isOfEarlierLab } from '../../engines/lab-id.ts';
import type { AllProgress } from './storage/progress-store.ts';
import { migrateProgress } from './storage/shipped-progress.ts';
import { isUserWalkthroughPath } from './storage/shipped.ts';
import type { WalkthroughsDeps } from './deps.ts';
import { walkthroughCourse } from './storage/course.ts';
import { findNeededRecipe } from './needed-recipe.ts';

type CardDeps = Pick<WalkthroughsDeps, 'client' | 'fileReader' | 'progress' | 'recipes'>;

/**
 * Calls `onCards` with the Home screen's cards for all shipped walkthroughs and for those of the user that were
 * started, and again after each change of their progress or of the labs. Returns a function that unsubscribes.
 */
export function watchWalkthroughCards(
  { client, fileReader, progress, recipes }: CardDeps,
  onCards: (cards: readonly WalkthroughCard[]) => void,
): () => void {
  let allProgress: AllProgress = {};
  /** The existing labs, or null while the engine has not responded. */
  let labs: readonly LabSummary[] | null = null;
  /** Each card without its progress. Null until the files have been read. */
  let loadedCards:
    | readonly { readonly card: Omit<WalkthroughCard, 'progress'>; readonly stepIds: readonly string[] }[]
    | null = null;
  let lastSentJson = '';
  let isSubscribed = true;
  // Combines the loaded cards with the progress, and sends them if they have changed.
  const publish = () => {
    if (loadedCards === null || !isSubscribed) return;
    const cards = loadedCards.map(({ card, stepIds }) => ({
      ...card,
      progress: summariseProgress(card.name, stepIds, allProgress, labs),
    }));
    const cardsJson = JSON.stringify(cards);
    if (cardsJson !== lastSentJson) onCards(cards);
    lastSentJson = cardsJson;
  };
  // Reads the progress and the walkthrough files. A user's walkthrough is named by the path of its file.
  const load = async () => {
    allProgress = await progress.readAll();
    const names = [...(await fileReader.listShippedNames()), ...Object.keys(allProgress).filter(isUserWalkthroughPath)];
    // Skip files that cannot be read, because a user's file may have been deleted.
    const pendingReads = names.map((name) =>
      fileReader.read(name).then(
        (file) => [{ name, ...file }],
        () => [],
      ),
    );
    const loadedFiles = (await Promise.all(pendingReads)).flat();
    loadedCards = loadedFiles.flatMap(({ name, walkthrough, shipped: isShipped }) => {
      // Skip files with validation errors. Tests ensure that the shipped ones have none.
      if (walkthrough === null) return [];
      return [
        {
          card: buildWalkthroughCard(name, walkthrough, recipes, isShipped),
          stepIds: walkthrough.steps.map(({ id }) => id),
        },
      ];
    });
    publish();
  };
  void load();
  const unwatchProgress = progress.watch((newProgress) => {
    allProgress = newProgress;
    const hasNewUserWalkthrough = Object.keys(newProgress).some(
      (name) => isUserWalkthroughPath(name) && loadedCards?.some(({ card }) => card.name === name) === false,
    );
    if (hasNewUserWalkthrough) void load();
    else publish();
  });
  const unsubscribeFromLabs = client.subscribe('labs', {}, (currentLabs) => {
    labs = currentLabs;
    publish();
  });
  return () => {
    isSubscribed = false;
    unwatchProgress();
    unsubscribeFromLabs();
  };
}

/** Builds the part of a walkthrough's card on the Home screen that does not depend on the user's progress. */
export function buildWalkthroughCard(
  name: string,
  { title, summary, minutes, needs, steps }: Walkthrough,
  recipes: CardDeps['recipes'],
  isShipped: boolean,
): Omit<WalkthroughCard, 'progress'> {
  const recipeTitle = findNeededRecipe(recipes, needs)?.title ?? needs.recipe;
  const group = walkthroughCourse.find((part) => part.names.includes(name))?.title;
  const card = {
    name,
    title,
    summary,
    minutes,
    needs,
    recipeTitle,
    steps: steps.map((step) => step.title),
    shipped: isShipped,
  };
  return group === undefined ? card : { ...card, group };
}

/**
 * Summarises the stored progress of a walkthrough for its card, or returns null if it was never started.
 * @param stepIds the IDs of the current steps; stored progress can name others
 */
function summariseProgress(
  name: string,
  stepIds: readonly string[],
  allProgress: AllProgress,
  labs: readonly LabSummary[] | null,
): WalkthroughCard['progress'] {
  const stored = allProgress[name];
  if (stored === undefined) return null;
  const { lab, step: currentStepId, at: storedStepIndex, done: doneStepIds } = migrateProgress(name, stored);
  // While the labs are unknown, assume that the lab still exists.
  const doesLabExist =
    labs === null || labs.some((one) => one.name === lab && !isOfEarlierLab(stored.labId, one.labId));
  return {
    lab: doesLabExist ? lab : null,
    done: stepIds.filter((id) => doneStepIds.includes(id)).length,
    // If the stored step no longer exists, fall back to its stored position.
    at: stepIds.includes(currentStepId)
      ? stepIds.indexOf(currentStepId)
      : Math.min(storedStepIndex, stepIds.length - 1),
  };
}
