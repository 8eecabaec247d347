<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import type { WalkthroughDraft } from '../../shared/walkthrough/walkthrough.ts';
  import { saveFile } from '../lib/save-file.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CopyButton from '../parts/copy-button.svelte';
  import Dialog from '../parts/dialog.svelte';

  /**
   * The dialog that shows the Markdown draft of a walkthrough recorded in a lab, with buttons to try, save or copy it.
   */
  interface Props {
    lab: string;
    draft: WalkthroughDraft;
    onClose: () => void;
  }
  let { lab, draft, onClose }: Props = $props();
  const shell = getShell();
  const text = words.walkthrough;
</script>

<Dialog open title={text.draftTitle(lab)} lead={text.draftLead(draft.path)} width={760} {onClose}>
  <!-- A region that scrolls must be reachable by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <pre tabindex="0" aria-label={text.draftTitle(lab)}>{draft.text}</pre>
  {#snippet actions()}
    <Button onclick={onClose}>{words.common.close}</Button>
    <Button onclick={() => shell.walkthroughDialogs.open({ kind: 'file', name: draft.path })}>{text.tryDraft}</Button>
    <Button icon={Download} onclick={() => void saveFile(shell, `${lab}.md`, draft.text)}>
      {text.saveDraft}
    </Button>
    <CopyButton text={draft.text} showsLabel small={false} />
  {/snippet}
</Dialog>

<style>
  pre {
    min-height: 160px;
    max-height: 56vh;
    overflow: auto;
    padding: 8px 12px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--term-bg);
    color: var(--term-ink);
    font: 12px/16px var(--mono);
    white-space: pre-wrap;
  }
</style>
