<script lang="ts">
  import type { Snippet } from 'svelte';
  import Button from './button.svelte';
  import Mark from './mark.svelte';
  import RichText from './rich-text.svelte';
  import WholeWords from './whole-words.svelte';

  /** A form field: a label, a control, and below it the help text or a validation error with its fix. */
  interface Props {
    title: string;
    help?: string;
    /** What is wrong with the value. Replaces the help text. */
    error?: string | undefined;
    /** How to correct the value. */
    fix?: string | undefined;
    /** The corrected value that `fix` suggests. */
    suggestion?: string | undefined;
    /** Enters the suggested value. If this and `suggestion` are both set, the fix is shown as a button. */
    onUse?: (value: string) => void;
    /** Puts the title above a control that needs the full width. */
    wide?: boolean | undefined;
    /** The control. The ids connect it with its title and help text. */
    control: Snippet<[{ id: string; describedBy: string; invalid: boolean }]>;
  }
  let { title, help, error, fix, suggestion, onUse, wide = false, control }: Props = $props();
  const id = $props.id();
  const usableSuggestion = $derived(onUse === undefined ? null : (suggestion ?? null));

  const showsFixAsText = $derived(fix !== undefined && usableSuggestion === null);

  function applySuggestion(value: string): void {
    onUse?.(value);
    // Move the focus to the control, because the button disappears with the error.
    document.getElementById(id)?.focus();
  }
</script>

<div class="field" class:wide>
  <label for={id}><WholeWords text={title} /></label>
  <div class="control">
    {@render control({ id, describedBy: `${id}-words`, invalid: error !== undefined })}
    <p id="{id}-words" class="t12" class:error={error !== undefined} aria-live="polite">
      {#if error !== undefined}
        <Mark kind="danger" size={14} />
        <span>
          <RichText isAdvice text={showsFixAsText ? `${error} ${fix}` : error} />
        </span>
        {#if usableSuggestion !== null}<Button small onclick={() => applySuggestion(usableSuggestion)}>
            <RichText text={fix ?? ''} />
          </Button>{/if}
      {:else if help}<span><RichText text={help} /></span>{/if}
    </p>
  </div>
</div>

<style>
  .field {
    display: grid;
    grid-template-columns: 132px minmax(0, 1fr);
    gap: 0 12px;
    align-items: start;
  }
  .wide {
    grid-template-columns: minmax(0, 1fr);
  }
  .wide label {
    padding-bottom: 4px;
  }
  label {
    padding-top: 4px;
    font-weight: var(--strong);
    overflow-wrap: anywhere;
  }
  p {
    display: flex;
    gap: 4px;
    min-height: 16px;
    margin-top: 4px;
    color: var(--ink-3);
    overflow-wrap: anywhere;
  }
  p:has(> :global(.btn)) {
    align-items: center;
  }
  p > :global(.btn) {
    margin-left: 4px;
  }
  p.error {
    color: var(--danger);
    /* Each error in a multi-line text gets a line of its own. */
    white-space: pre-line;
  }
  .control :global(input:not([type='checkbox'])),
  .control :global(select) {
    height: 28px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink);
  }
  .control :global([aria-invalid='true']) {
    border-color: var(--danger);
  }
  .control :global(input[type='checkbox']) {
    width: 16px;
    display: block;
    height: 16px;
    margin: 6px 0 0;
    accent-color: var(--accent);
  }
</style>
