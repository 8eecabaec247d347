<script lang="ts">
  import { isLetter } from '../lib/letter.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import RichText from '../parts/rich-text.svelte';
  import RiskyButtons from '../parts/risky-buttons.svelte';
  import type { Question } from '../lib/questions.svelte.ts';

  const shell = getShell();
  const asked = $derived(shell.questions.asked);
  let safe = $state<HTMLButtonElement | null>(null);
  /** The question whose checkbox is checked, so that the next question begins unchecked. */
  let checkedFor = $state.raw<Question | null>(null);
  const isChecked = $derived(checkedFor !== null && checkedFor === asked);
  const facts = $derived(isChecked ? asked?.option?.facts : asked?.facts);
  const note = $derived(isChecked ? asked?.option?.note : asked?.note);

  /**
   * If the user types a letter, the text was meant for a terminal, and the question has not been read. So it is
   * cancelled.
   */
  function onkeydown(event: KeyboardEvent): void {
    if (asked === null || event.defaultPrevented || !isLetter(event)) return;
    event.preventDefault();
    shell.questions.answer('no');
  }
</script>

<svelte:window {onkeydown} />

{#if asked !== null}
  <Dialog
    open
    title={asked.title}
    {...asked.risky === undefined ? {} : { width: 580 }}
    {...asked.lead === undefined ? {} : { lead: asked.lead }}
    onClose={() => shell.questions.answer('no')}
    focus={() => safe}
  >
    {#if facts}
      <dl>
        {#each facts as [kind, names], index (index)}
          <dt>{kind}</dt>
          <dd><RichText text={names} /></dd>
        {/each}
      </dl>
    {/if}
    {#if note}<p class="note sub">{note}</p>{/if}
    {#if asked.option}
      <label>
        <input
          type="checkbox"
          checked={isChecked}
          onchange={(event) => (checkedFor = event.currentTarget.checked ? asked : null)}
        />
        <span>{asked.option.title}</span>
      </label>
    {/if}
    {#snippet actions()}
      {#if asked.risky === undefined}
        <Button bind:element={safe} onclick={() => shell.questions.answer('no')}>{asked.keep}</Button>
        <Button
          kind={asked.danger ? 'danger-primary' : 'primary'}
          onclick={() => shell.questions.answer(isChecked ? 'with-option' : 'yes')}
        >
          {asked.go}
        </Button>
      {:else}
        <RiskyButtons
          bind:cancel={safe}
          go={asked.go}
          keep={asked.keep}
          instead={asked.risky.instead}
          onAnswer={(answer) => shell.questions.answer(answer)}
        />
      {/if}
    {/snippet}
  </Dialog>
{/if}

<style>
  dl {
    display: grid;
    grid-template-columns: 84px minmax(0, 1fr);
    gap: 4px 12px;
    font: var(--regular) var(--t-12) var(--sans);
  }
  dt {
    color: var(--ink-3);
  }
  dd {
    overflow-wrap: anywhere;
    white-space: pre-line;
  }
  .note {
    margin-top: 12px;
    overflow-wrap: anywhere;
  }
  .note:first-child {
    margin-top: 0;
  }
  label {
    display: flex;
    gap: 8px;
    margin-top: 12px;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  input {
    flex: none;
    width: 16px;
    height: 16px;
    margin: 2px 0 0;
    accent-color: var(--accent);
  }
</style>
