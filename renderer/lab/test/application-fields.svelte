<script lang="ts">
  import { labWords } from '../words.ts';
  import type { ApplicationForm, ParsedApplicationForm } from './application-form.ts';

  /** The part of an experiment's form that adds the user's own application to it. */
  interface Props {
    form: ApplicationForm;
    errors: ParsedApplicationForm['errors'];
    /** Whether the form was filled in from a stored result. */
    isRepeat: boolean;
  }
  let { form = $bindable(), errors, isRepeat }: Props = $props();

  const words = labWords.test.application;
  const fields = ['image', 'command', 'ready', 'timeout', 'folder', 'variables', 'stopSignal'] as const;
  const id = $props.id();
</script>

<div class="application">
  <label>
    <input type="checkbox" bind:checked={form.isEnabled} />
    <span><b>{words.checkbox}</b> <span class="sub">{words.note}</span></span>
  </label>
  {#if form.isEnabled}
    {#if isRepeat}<p class="sub t12">{words.repeatNote}</p>{/if}
    <div class="fields">
      {#each fields as field (field)}
        {@const error = errors[field]}
        <div class="field">
          <label class="sub t12" for="{id}-{field}">{words.fields[field].title}</label>
          <input
            id="{id}-{field}"
            type="text"
            spellcheck="false"
            autocomplete="off"
            placeholder={words.fields[field].placeholder}
            aria-invalid={error !== undefined}
            aria-describedby={error === undefined ? undefined : `${id}-${field}-error`}
            bind:value={form[field]}
          />
          {#if error !== undefined}<p id="{id}-{field}-error" class="c-danger t12">{error}</p>{/if}
        </div>
      {/each}
      <label class="missed-faults">
        <input type="checkbox" bind:checked={form.allowsMissedFaults} />
        {words.allowMissedFaults}
      </label>
    </div>
  {/if}
</div>

<style>
  .application {
    display: grid;
    gap: 8px;
    padding-bottom: 12px;
    border-bottom: 1px solid var(--line);
  }
  .fields {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 6px 12px;
  }
  .field {
    display: grid;
    gap: 2px;
    align-content: start;
  }
  .missed-faults {
    align-self: start;
    margin-top: 22px;
  }
  [type='text'] {
    min-width: 0;
    height: 28px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  [aria-invalid='true'] {
    border-color: var(--danger-line);
  }
</style>
