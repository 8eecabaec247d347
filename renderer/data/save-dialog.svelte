<script lang="ts">
  import { onMount, untrack } from 'svelte';
  import { formatDataCounts } from '../../shared/model/data.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import ErrorNotice from '../parts/error-notice.svelte';
  import Mark from '../parts/mark.svelte';
  import TaskDialog from '../parts/task-dialog.svelte';
  import DataFacts from './data-facts.svelte';
  import { PendingSave } from './pending-save.svelte.ts';

  /**
   * The dialog that saves a lab's data in the product's own format. Closing it cancels the save. The props are read
   * once, so each save needs a new instance.
   */
  interface Props {
    lab: string;
    onClose: () => void;
  }
  let { lab, onClose }: Props = $props();
  const dataWords = words.data;
  const shell = getShell();
  const save = untrack(() => new PendingSave(shell, lab));

  function run(): void {
    const close = onClose;
    void save.run().then((isSaved) => isSaved && close());
  }

  onMount(() => {
    run();
    return () => save.cancel();
  });
</script>

<TaskDialog
  title={dataWords.saveTitle(lab)}
  lead={dataWords.saveExplanation}
  canCancel={save.stage !== 'failed'}
  {onClose}
>
  {#if save.error !== null}
    <ErrorNotice error={save.error} />
  {:else if save.contents !== null}
    {@const { database, format, has: counts } = save.contents}
    <DataFacts
      facts={[
        [dataWords.format, `${database}, ${format}`],
        [dataWords.contains, formatDataCounts(counts)],
      ]}
      findings={save.contents}
    />
  {/if}
  {#if save.stage === 'dumping' || save.stage === 'writing'}
    <p class="row sub t12"><Mark kind="run" />{save.progressMessage || dataWords.saving}</p>
  {/if}
  {#snippet buttons()}
    <Button
      kind="primary"
      disabled={save.stage === 'dumping'}
      busy={save.stage === 'writing'}
      onclick={() => (save.stage === 'failed' ? run() : void save.chooseFile())}
    >
      {save.stage === 'failed' ? dataWords.saveAgain : dataWords.saveAs}
    </Button>
  {/snippet}
</TaskDialog>
