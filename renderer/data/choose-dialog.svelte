<script lang="ts">
  import { pickFiles } from '../lib/picked-files.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import { askToLoad } from './ask-to-load.ts';
  import { withFolderEntries } from './dropped-data.ts';

  /** The first step of loading data from a menu: the choice of files or a folder. The load dialog then replaces it. */
  interface Props {
    lab: string;
    onClose: () => void;
  }
  let { lab, onClose }: Props = $props();
  const shell = getShell();
  const dataWords = words.data;
  let filesButton = $state<HTMLButtonElement | null>(null);

  async function choose(what: 'files' | 'folder'): Promise<void> {
    const entries = withFolderEntries(await pickFiles(what));
    if (entries.length > 0) await shell.awaitOrShowError(askToLoad(shell, lab, entries));
  }
</script>

<Dialog open title={dataWords.chooseTitle(lab)} {onClose} focus={() => filesButton}>
  <p class="sub">{dataWords.chooseExplanation}</p>
  {#snippet actions()}
    <Button onclick={onClose}>{words.common.cancel}</Button>
    <Button onclick={() => void choose('folder')}>{dataWords.chooseFolder}</Button>
    <Button kind="primary" bind:element={filesButton} onclick={() => void choose('files')}>
      {dataWords.chooseFiles}
    </Button>
  {/snippet}
</Dialog>
