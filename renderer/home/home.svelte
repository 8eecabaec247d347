<script lang="ts">
  import ArrowDown from '@lucide/svelte/icons/arrow-down';
  import FileText from '@lucide/svelte/icons/file-text';
  import FolderPlus from '@lucide/svelte/icons/folder-plus';
  import type { CheckedFile } from '../../shared/model/checked-file.ts';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import type { LabRequest } from '../../shared/model/request.ts';
  import type { RecipeCard } from '../../shared/rpc/rpc.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import { chooseRecipe } from '../recipes/open-folder.ts';
  import WalkthroughCards from '../walkthrough/cards.svelte';
  import { chooseWalkthrough } from '../walkthrough/open-file.ts';
  import { SnapshotList } from '../snapshots/snapshot-list.svelte.ts';
  import DamagedNote from './damaged-note.svelte';
  import EngineNote from './engine-note.svelte';
  import EngineNotice from './engine-notice.svelte';
  import FailureDialog from './failure-dialog.svelte';
  import HomeSection from './home-section.svelte';
  import ImportFile from './import-file.svelte';
  import { countLabs } from './lab-row.ts';
  import Labs from './labs.svelte';
  import Recipes from './recipes.svelte';
  import RefusedFile from './refused-file.svelte';

  interface Props {
    onOptions: (recipe: RecipeCard, asked?: Partial<LabRequest>, lead?: string) => void;
    onScript: (lab: string) => void;
  }
  let { onOptions, onScript }: Props = $props();
  const shell = getShell();
  const snapshots = new SnapshotList(shell);
  snapshots.follow();

  let failure = $state.raw<{ readonly title: string; readonly error: WireError } | null>(null);
  /** The last file that was imported, if it has mistakes. */
  let refused = $state.raw<{ readonly name: string; readonly checked: CheckedFile } | null>(null);
  let importFile = $state<ReturnType<typeof ImportFile> | null>(null);

  const engine = $derived(shell.stores.engine);
  const engineAway = $derived(engine !== null && engine.state !== 'ready' && engine.state !== 'looking');
  /** Notes without a fix are only shown by `quorate doctor`. */
  const notes = $derived(engine?.state === 'ready' ? (engine.notes ?? []).filter(({ fix }) => fix !== '') : []);
  const counts = $derived(
    countLabs(shell.stores.labs ?? [], shell.stores.runs ?? [], (lab) => snapshots.restoring(lab)),
  );

  const walkthroughs = $derived(shell.stores.walkthroughs);

  /** Offered in place of the labs to somebody who has none, and has not begun any walkthrough. */
  const isFirstStart = $derived(
    !engineAway &&
      shell.stores.labs?.length === 0 &&
      walkthroughs.length > 0 &&
      walkthroughs.every(({ progress }) => progress === null),
  );

  function showLearn(): void {
    const section = document.getElementById('learn');
    section?.scrollIntoView();
    section?.focus({ preventScroll: true });
  }

  /** Shows the error of `work` in a dialog. */
  async function attempt(title: string, work: () => Promise<void>): Promise<void> {
    failure = null;
    try {
      await work();
    } catch (thrown) {
      const error = toWireError(thrown);
      if (error.code !== 'cancelled') failure = { title, error };
    }
  }

  /** For the palette. */
  export function pickFile(): void {
    importFile?.pick();
  }

  /** Imports a lab file that was dropped on the window. */
  export function takeFile(file: File): void {
    void importFile?.take(file);
  }
</script>

<main class="home" id="main" data-region="main" tabindex="-1">
  <div class="wrap">
    {#if engine !== null && engineAway}<EngineNotice health={engine} />{/if}
    {#each notes as note (note.message)}<EngineNote {note} />{/each}
    {#each shell.stores.damaged as file (file.path)}<DamagedNote {file} />{/each}

    <HomeSection
      id="labs"
      title={isFirstStart ? words.home.first : words.home.labs}
      note={isFirstStart ? words.home.firstNote : engineAway ? '' : counts}
    >
      {#snippet actions()}
        {#if walkthroughs.length > 0}
          <Button small kind="quiet" icon={ArrowDown} onclick={showLearn}>{words.home.toLearn}</Button>
        {/if}
        <ImportFile bind:this={importFile} {onOptions} {attempt} onRefused={(file) => (refused = file)} />
      {/snippet}
      {#if isFirstStart}
        <WalkthroughCards cards={walkthroughs.slice(0, 1)} {attempt} featured />
      {:else}
        <Labs {engineAway} {snapshots} {onScript} />
      {/if}
    </HomeSection>

    <HomeSection id="deploy" title={words.home.deploy} note={words.home.deployNote} isRegion>
      {#snippet actions()}
        <Button small icon={FolderPlus} onclick={() => void attempt(words.recipe.cannotRead, () => chooseRecipe(shell))}
          >{words.recipe.add}</Button
        >
      {/snippet}
      <Recipes hasPrimary={!engineAway && !isFirstStart} {attempt} {onOptions} />
    </HomeSection>

    {#if walkthroughs.length > 0}
      <HomeSection id="learn" title={words.walkthrough.section} note={words.walkthrough.sectionNote} isRegion>
        {#snippet actions()}
          <Button
            small
            icon={FileText}
            onclick={() => void attempt(words.walkthrough.cannotOpen, () => chooseWalkthrough(shell))}
            >{words.walkthrough.openFile}</Button
          >
        {/snippet}
        <WalkthroughCards cards={walkthroughs} {attempt} />
      </HomeSection>
    {/if}
  </div>
</main>
{#if failure !== null}<FailureDialog {...failure} onClose={() => (failure = null)} />{/if}
{#if refused !== null}<RefusedFile {...refused} {onOptions} onClose={() => (refused = null)} />{/if}

<style>
  .home {
    overflow: auto;
    padding: 24px 0 48px;
    outline: none;
  }
  .wrap {
    display: grid;
    gap: 24px;
    width: min(1216px, 100% - 48px);
    margin: 0 auto;
  }
  @media (max-width: 1200px) {
    .home {
      padding: 16px 0 32px;
    }
    .wrap {
      gap: 16px;
      width: calc(100% - 32px);
    }
  }
</style>
