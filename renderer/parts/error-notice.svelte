<script lang="ts">
  import type { WireError } from '../../shared/errors.ts';
  import Notice from './notice.svelte';

  /** The error of something that the user has just asked for in a dialog, with its fix and the program's output. */
  interface Props {
    error: WireError;
  }
  let { error }: Props = $props();
</script>

<Notice kind="danger" urgent title={error.message} text={error.fix ?? ''}>
  {#if error.detail}<pre class="listing">{error.detail}</pre>{/if}
</Notice>

<style>
  .listing {
    margin-top: 6px;
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
