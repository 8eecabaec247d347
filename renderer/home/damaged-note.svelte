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
  const damagedWords = words.damaged;

  async function remove({ name, path }: DamagedFile): Promise<void> {
    const isConfirmed = await shell.questions.ask({
      title: damagedWords.question(name),
      lead: damagedWords.questionLead,
      facts: [[damagedWords.file, `\`${path}\``]],
      cancelTitle: words.common.cancel,
      confirmTitle: damagedWords.go,
      danger: true,
    });
    if (isConfirmed) await shell.attempt(shell.client.call('damaged.remove', { path }));
  }
</script>

<Notice kind="warn" title={damagedWords.title(file.name)} text={damagedWords.text(file.path)}>
  {#snippet actions()}<Button small onclick={() => void remove(file)}>{damagedWords.remove}</Button>{/snippet}
</Notice>
