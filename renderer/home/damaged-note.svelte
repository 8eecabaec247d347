<script lang="ts">
  import type { DamagedFile } from '../../shared/model/damaged-file.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Notice from '../parts/notice.svelte';

  /**
   * A notice on the home page about a state file that is damaged, with a button that removes the file after
   * confirmation.
   */
  interface Props {
    file: DamagedFile;
  }
  let { file }: Props = $props();
  const shell = getShell();
  const damagedWords = words.damagedFile;

  async function remove({ name, path }: DamagedFile): Promise<void> {
    const isConfirmed = await shell.questions.confirm({
      title: damagedWords.removalQuestion(name),
      lead: damagedWords.removalConsequence,
      affectedObjects: [[damagedWords.file, `\`${path}\``]],
      cancelTitle: words.common.cancel,
      confirmTitle: damagedWords.confirmRemoval,
      isDangerous: true,
    });
    if (isConfirmed) await shell.awaitOrShowError(shell.client.call('damaged.remove', { path }));
  }
</script>

<Notice kind="warn" title={damagedWords.title(file.name)} text={damagedWords.explanation(file.path)}>
  {#snippet actions()}<Button small onclick={() => void remove(file)}>{damagedWords.remove}</Button>{/snippet}
</Notice>
