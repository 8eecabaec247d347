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
  const text = words.damaged;

  async function remove({ name, path }: DamagedFile): Promise<void> {
    const agreed = await shell.questions.ask({
      title: text.question(name),
      lead: text.questionLead,
      facts: [[text.file, `\`${path}\``]],
      cancelTitle: words.common.cancel,
      confirmTitle: text.go,
      danger: true,
    });
    if (agreed) await shell.attempt(shell.client.call('damaged.remove', { path }));
  }
</script>

<Notice kind="warn" title={text.title(file.name)} text={text.text(file.path)}>
  {#snippet actions()}<Button small onclick={() => void remove(file)}>{text.remove}</Button>{/snippet}
</Notice>
