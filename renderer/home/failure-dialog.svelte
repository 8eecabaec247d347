<script lang="ts">
  import type { WireError } from '../../shared/errors.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Notice from '../parts/notice.svelte';

  /**
   * Shows why an action on the home page failed. It is a dialog, because the page can be taller than the window and a
   * notice could be out of view.
   */
  interface Props {
    title: string;
    error: WireError;
    onClose: () => void;
  }
  let { title, error, onClose }: Props = $props();
</script>

<Dialog open {title} width={error.detail === undefined ? 560 : 760} {onClose}>
  <Notice kind="danger" urgent title={error.message} text={error.fix ?? ''} />
  {#if error.detail}<pre>{error.detail}</pre>{/if}
  {#snippet actions()}<Button onclick={onClose}>{words.common.close}</Button>{/snippet}
</Dialog>

<style>
  pre {
    margin-top: 8px;
    padding: 8px 10px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--term-bg);
    font: 12px/16px var(--mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
