<script lang="ts">
  import type { WireError } from '../../shared/errors.ts';
  import Mark from './mark.svelte';
  import RichText from './rich-text.svelte';

  interface Props {
    error: Pick<WireError, 'message' | 'fix'>;
  }
  let { error }: Props = $props();
</script>

<!-- An inline error message, shown beside the control that caused it. -->
<p class="t12" role="alert">
  <Mark kind="danger" size={14} />
  <span><RichText isAdvice text={[error.message, error.fix ?? ''].join(' ').trim()} /></span>
</p>

<style>
  p {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr);
    gap: 6px;
    padding: 6px 8px;
    border-radius: var(--r-4);
    background: var(--danger-soft);
    overflow-wrap: anywhere;
    white-space: pre-line;
  }
  p > :global(.mark) {
    margin-top: 1px;
  }
</style>
