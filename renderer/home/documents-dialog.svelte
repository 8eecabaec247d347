<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { Tabs } from 'bits-ui';
  import { untrack } from 'svelte';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import type { LabDocument } from '../../shared/model/recipe.ts';
  import type { LabRequest } from '../../shared/model/request.ts';
  import type { RecipeCard } from '../../shared/model/recipe-card.ts';
  import type { LabDocuments } from '../../shared/rpc/calls/lab-calls.ts';
  import { saveFile } from '../lib/save-file.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CopyButton from '../parts/copy-button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Notice from '../parts/notice.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { buildRedeployRequest } from './redeploy.ts';

  /**
   * A dialog that shows a lab's *documents*: the files that it was deployed with, e.g. the preseeds of LXD. The user
   * can copy or save one, or deploy a new lab from them.
   */
  interface Props {
    lab: string;
    recipe: RecipeCard;
    /** The name of the document to show first. */
    file?: string;
    onDeploy: (recipe: RecipeCard, request: Partial<LabRequest>, lead: string) => void;
    onClose: () => void;
  }
  let { lab, recipe, file, onDeploy, onClose }: Props = $props();
  const shell = getShell();

  let labDocuments = $state.raw<LabDocuments | null>(null);
  let error = $state.raw<WireError | null>(null);
  let selectedName = $state(untrack(() => file ?? ''));

  const title = $derived(recipe.documents?.title ?? '');
  const selectedDocument = $derived(
    labDocuments?.documents.find(({ name }) => name === selectedName) ?? labDocuments?.documents[0],
  );
  // A document without a node is a template. The others are what each node was given.
  const groups = $derived(
    [
      {
        title: words.documents.templatesHeading,
        documents: labDocuments?.documents.filter(({ node }) => node === null) ?? [],
      },
      {
        title: words.documents.usedFilesHeading,
        documents: labDocuments?.documents.filter(({ node }) => node !== null) ?? [],
      },
    ].filter(({ documents }) => documents.length > 0),
  );

  $effect(() => {
    shell.client.call('lab.documents', { lab }).then(
      (response) => {
        labDocuments = response;
        if (!response.documents.some(({ name }) => name === selectedName))
          selectedName = response.documents[0]?.name ?? '';
      },
      (thrown: unknown) => (error = toWireError(thrown)),
    );
  });

  function deploy(source: LabDocuments): void {
    onDeploy(recipe, buildRedeployRequest(recipe, source), words.documents.deployFormLead(title, lab));
  }

  /** Splits the text at placeholders such as `$NAME`. The parts with an odd index are the placeholders. */
  const splitAtPlaceholders = (text: string): readonly string[] => text.split(/(\$[A-Z][A-Z_]*)/);
  const getFileName = ({ name }: LabDocument): string => `${lab}-${name}`;
</script>

<Dialog open title={words.documents.dialogTitle(title, lab)} lead={recipe.documents?.help ?? ''} width={880} {onClose}>
  {#if error !== null}
    <Notice kind="danger" title={error.message} text={error.fix ?? ''} />
  {:else if labDocuments !== null && selectedDocument === undefined}
    <p class="sub">{recipe.documents?.none ?? words.documents.noFiles}</p>
  {:else}
    <Tabs.Root bind:value={selectedName} orientation="vertical" class="documents">
      <Tabs.List class="document-list" aria-label={words.documents.files}>
        {#each groups as group (group.title)}
          <span class="group" aria-hidden="true">{group.title}</span>
          {#each group.documents as labDocument (labDocument.name)}
            <Tabs.Trigger value={labDocument.name} class="document-tab">{labDocument.name}</Tabs.Trigger>
          {/each}
        {/each}
      </Tabs.List>
      <div class="text">
        {#each labDocuments?.documents ?? [] as labDocument (labDocument.name)}
          <Tabs.Content value={labDocument.name} class="document-text">
            <div class="head">
              <p class="note t12"><RichText text={labDocument.note} /></p>
              <CopyButton text={labDocument.text} showsLabel />
            </div>
            <!-- A region that scrolls must be reachable by keyboard. -->
            <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
            <pre
              class="listing"
              tabindex="0"
              role="group"
              aria-label={labDocument.name}>{#each splitAtPlaceholders(labDocument.text) as part, index (index)}{#if index % 2 === 1}<b
                    >{part}</b
                  >{:else}{part}{/if}{/each}</pre>
          </Tabs.Content>
        {/each}
      </div>
    </Tabs.Root>
  {/if}
  {#snippet actions()}
    <Button onclick={onClose}>{words.common.close}</Button>
    {#if selectedDocument !== undefined && labDocuments !== null}
      {@const loadedDocuments = labDocuments}
      <Button
        icon={Download}
        onclick={() => void saveFile(shell, getFileName(selectedDocument), selectedDocument.text)}
      >
        {words.documents.save}
      </Button>
      <Button kind="primary" onclick={() => deploy(loadedDocuments)}>{words.documents.deploy}</Button>
    {/if}
  {/snippet}
</Dialog>

<style>
  :global(.documents) {
    display: grid;
    grid-template-columns: 208px minmax(0, 1fr);
    gap: 0 16px;
    min-height: min(400px, 48vh);
  }
  :global(.document-list) {
    display: flex;
    flex-direction: column;
    min-width: 0;
  }
  .group {
    padding: 8px 8px 2px;
    color: var(--ink-3);
    font: var(--regular) var(--t-11) var(--sans);
  }
  .group:first-child {
    padding-top: 4px;
  }
  :global(.document-tab) {
    min-height: 28px;
    padding: 4px 8px;
    border: 0;
    border-left: 2px solid transparent;
    background: none;
    color: var(--ink-2);
    font: 12px/16px var(--mono);
    text-align: left;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  :global(.document-tab:hover) {
    background: var(--hover);
  }
  :global(.document-tab[data-state='active']) {
    border-left-color: var(--accent);
    background: var(--accent-soft);
    color: var(--ink);
  }
  .text {
    display: grid;
    min-width: 0;
    min-height: 0;
  }
  :global(.document-text:not([hidden])) {
    display: grid;
    grid-template-rows: auto minmax(0, 1fr);
    min-width: 0;
    outline: none;
  }
  .head {
    display: flex;
    align-items: flex-start;
    justify-content: space-between;
    gap: 12px;
    min-height: 32px;
    margin-bottom: 6px;
  }
  .note {
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }
  pre b {
    color: var(--accent);
  }
  pre {
    max-height: 52vh;
    margin: 0;
  }
</style>
