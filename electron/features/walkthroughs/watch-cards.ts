import type { LabSummary } from '../../../shared/model/lab.ts';
import type { Walkthrough, WalkthroughCard } from '../../../shared/walkthrough/walkthrough.ts';
import type { AllProgress } from './storage/progress-store.ts';
import { currentProgress } from './storage/shipped-progress.ts';
import { isFile } from './storage/shipped.ts';
import type { WalkthroughsDeps } from './deps.ts';
import { course } from './storage/course.ts';
import { neededRecipe } from './needed-recipe.ts';

type CardDeps = Pick<WalkthroughsDeps, 'client' | 'files' | 'progress' | 'recipes'>;

/**
 * Sends the cards of all shipped walkthroughs and of the user's own that were started, then again after each change of
 * their progress or of the labs.
 */
export function watchCards(
  { client, files, progress, recipes }: CardDeps,
  onCards: (cards: readonly WalkthroughCard[]) => void,
): () => void {
  let all: AllProgress = {};
  /** Null while the engine does not respond. */
  let labs: readonly LabSummary[] | null = null;
  let read: readonly { readonly card: Omit<WalkthroughCard, 'progress'>; readonly ids: readonly string[] }[] | null =
    null;
  let last = '';
  let isOpen = true;
  const tell = () => {
    if (read === null || !isOpen) return;
    const cards = read.map(({ card, ids }) => ({ ...card, progress: progressOf(card.name, ids, all, labs) }));
    const text = JSON.stringify(cards);
    if (text !== last) onCards(cards);
    last = text;
  };
  const load = async () => {
    all = await progress.all();
    const names = [...(await files.names()), ...Object.keys(all).filter(isFile)];
    // A file of the user can be gone.
    const reading = names.map((name) =>
      files.read(name).then(
        (file) => [{ name, ...file }],
        () => [],
      ),
    );
    const found = (await Promise.all(reading)).flat();
    read = found.flatMap(({ name, walkthrough, shipped }) => {
      // Tests make sure that the shipped ones have no mistakes.
      if (walkthrough === null) return [];
      return [{ card: cardOf(name, walkthrough, recipes, shipped), ids: walkthrough.steps.map(({ id }) => id) }];
    });
    tell();
  };
  void load();
  const unwatch = progress.watch((changed) => {
    all = changed;
    const isNew = Object.keys(changed).some(
      (name) => isFile(name) && read?.some(({ card }) => card.name === name) === false,
    );
    if (isNew) void load();
    else tell();
  });
  const unsubscribe = client.subscribe('labs', {}, (changed) => {
    labs = changed;
    tell();
  });
  return () => {
    isOpen = false;
    unwatch();
    unsubscribe();
  };
}

/** What Home shows of a walkthrough, whatever the user has done in it. */
export function cardOf(
  name: string,
  { title, summary, minutes, needs, steps }: Walkthrough,
  recipes: CardDeps['recipes'],
  shipped: boolean,
): Omit<WalkthroughCard, 'progress'> {
  const recipeTitle = neededRecipe(recipes, needs)?.title ?? needs.recipe;
  const group = course.find((part) => part.names.includes(name))?.title;
  const card = { name, title, summary, minutes, needs, recipeTitle, steps: steps.map((step) => step.title), shipped };
  return group === undefined ? card : { ...card, group };
}

/** @param ids of the steps as they are now. Stored progress can name others */
function progressOf(
  name: string,
  ids: readonly string[],
  all: AllProgress,
  labs: readonly LabSummary[] | null,
): WalkthroughCard['progress'] {
  const stored = all[name];
  if (stored === undefined) return null;
  const { lab, step, at, done } = currentProgress(name, stored);
  const exists = labs === null || labs.some((one) => one.name === lab);
  return {
    lab: exists ? lab : null,
    done: ids.filter((id) => done.includes(id)).length,
    at: ids.includes(step) ? ids.indexOf(step) : Math.min(at, ids.length - 1),
  };
}
