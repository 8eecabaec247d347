<script lang="ts">
  import { tick, untrack } from 'svelte';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import type { RecipeReadResult, RecipeReview } from '../../shared/model/recipe-folder.ts';
  import type { RecipeReviewRequest } from '../lib/recipe-dialogs.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Failure from '../parts/failure.svelte';
  import Mistakes from '../parts/mistakes.svelte';
  import { chooseRecipeFolder } from './open-folder.ts';
  import Review from './review.svelte';

  /**
   * The dialog in which the user reviews a recipe folder's privileges and files. The request's `purpose` is to `add`
   * the recipe to the list, to `approve` it for an operation, or only to `show` it. On opening, the dialog has the
   * backend inspect the folder. If the recipe is invalid, the inspection has no `review`, and the dialog lists the
   * validation errors instead.
   */
  interface Props {
    /** The recipe to review, and why. It is read once, so another review needs a new instance of this component. */
    reviewRequest: RecipeReviewRequest;
  }
  let { reviewRequest: initialRequest }: Props = $props();

  const request = untrack(() => initialRequest);
  const { source, purpose } = request;
  const shell = getShell();
  const recipeWords = words.recipe;
  let inspection = $state.raw<RecipeReadResult | null>(null);
  let error = $state.raw<WireError | null>(null);
  let isBusy = $state(false);
  let allowsHostPrivileges = $state(false);
  let trustsFolder = $state(false);
  let cancelButton = $state<HTMLButtonElement | null>(null);

  const review = $derived(inspection?.review ?? null);
  /** Recipes that ship with Quorate need no approval. */
  const asksForApproval = $derived(review !== null && purpose !== 'show' && review.origin !== 'shipped');
  /** The privileges that reach beyond the containers, and that the user has not granted yet. */
  const ungrantedHostPrivileges = $derived(
    (review?.privileges ?? [])
      .filter(({ level, allowed: isGranted }) => level === 'host' && !isGranted)
      .map(({ need: privilege }) => privilege),
  );
  const title = $derived.by(() => {
    if (review === null) {
      const isInspecting = inspection === null && error === null;
      return isInspecting ? recipeWords.readingRecipe : recipeWords.cannotRead;
    }
    if (!asksForApproval) return recipeWords.title(review.title);
    return purpose === 'add' ? recipeWords.addQuestion(review.title) : recipeWords.runQuestion(review.title);
  });
  /** The sentence below the title (the prop `lead` of `Dialog`), or no prop if there is none. */
  const subtitleProps = $derived.by(() => {
    if (inspection === null) return {};
    if (review === null) return { lead: recipeWords.validationErrorCount(inspection.problems.length) };
    if (review.origin === 'shipped') return { lead: recipeWords.shippedWithQuorate };
    if (review.approved) return { lead: recipeWords.alreadyApproved };
    return asksForApproval ? { lead: recipeWords.approvalWarning } : {};
  });

  const close = (isApproved = false) => shell.recipeDialogs.close(request, isApproved);

  /** Runs a backend call while the buttons are busy, and records its error. */
  async function runWhileBusy(work: () => Promise<void>): Promise<void> {
    isBusy = true;
    error = null;
    await work().catch((thrown: unknown) => (error = toWireError(thrown)));
    isBusy = false;
    // Move the focus to Cancel, because the button that was pressed may have disappeared.
    await tick().then(() => cancelButton?.focus());
  }

  const inspect = () =>
    runWhileBusy(async () => {
      inspection = await shell.client.call('recipe.look', source);
    });
  void inspect();

  const approve = ({ hash, title: name }: RecipeReview) =>
    runWhileBusy(async () => {
      const privilegesToGrant = allowsHostPrivileges ? ungrantedHostPrivileges : [];
      await shell.client.call('recipe.approve', {
        hash,
        add: purpose === 'add',
        trustFolder: trustsFolder,
        allow: privilegesToGrant,
      });
      close(true);
      if (purpose !== 'add') return;
      shell.router.go({ page: 'home' });
      shell.toasts.show({ mark: 'ok', title: recipeWords.added(name) });
    });
</script>

<Dialog open {title} {...subtitleProps} width={820} onClose={() => close()} focus={() => cancelButton}>
  {#if review !== null}
    <Review {review}>
      {#if asksForApproval && ungrantedHostPrivileges.length > 0}
        <label>
          <input type="checkbox" bind:checked={allowsHostPrivileges} />{recipeWords.allowHostPrivileges(
            ungrantedHostPrivileges,
          )}
        </label>
      {/if}
      {#if inspection?.warnings.length}
        <h3>{recipeWords.warnings}</h3>
        <Mistakes problems={inspection.warnings} kind="warn" />
      {/if}
    </Review>
  {:else if inspection !== null}
    <Mistakes problems={inspection.problems} />
  {:else if error !== null}
    <Failure {error} />
  {/if}
  {#snippet actions()}
    {#if inspection !== null && error !== null}<div class="all"><Failure {error} /></div>{/if}
    {#if asksForApproval && review?.folder !== undefined}
      <label class="all t12"><input type="checkbox" bind:checked={trustsFolder} />{recipeWords.trustFolder}</label>
    {/if}
    <Button bind:element={cancelButton} onclick={() => close()}>
      {asksForApproval ? words.common.cancel : words.common.close}
    </Button>
    {#if review !== null && asksForApproval}
      {@const shownReview = review}
      {@const addButtonLabel = review.approved ? recipeWords.addButton : recipeWords.approveAndAdd}
      <!-- Ignore the second click of a double-click, which was meant for the button that was here before. -->
      <Button
        kind={allowsHostPrivileges ? 'danger-primary' : 'primary'}
        busy={isBusy}
        onclick={({ detail: clickCount }) => {
          if (clickCount < 2) void approve(shownReview);
        }}
      >
        {purpose === 'approve' ? recipeWords.approve : addButtonLabel}
      </Button>
    {:else if review === null && 'path' in source}
      <Button kind="primary" busy={isBusy} onclick={() => void inspect()}>{recipeWords.checkAgain}</Button>
    {:else if review === null && 'files' in source}
      <Button kind="primary" busy={isBusy} onclick={() => void shell.awaitOrShowError(chooseRecipeFolder(shell))}>
        {recipeWords.chooseAgain}
      </Button>
    {/if}
  {/snippet}
</Dialog>

<style>
  label {
    display: flex;
    align-items: center;
    gap: 8px;
    min-height: 24px;
  }
  label:not(.all) {
    margin-top: 6px;
  }
  input {
    flex: none;
    width: 16px;
    height: 16px;
    margin: 0;
    accent-color: var(--accent);
  }
  h3 {
    margin: 16px 0 4px;
  }
  .all {
    flex-basis: 100%;
  }
</style>
