<script lang="ts">
  import { untrack } from 'svelte';
  import { setDialogLab } from '../lib/dialog-lab.ts';
  import { isPrintableKey } from '../lib/key-press.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import RichText from '../parts/rich-text.svelte';
  import RiskyButtons from '../parts/risky-buttons.svelte';
  import type { ConfirmationQuestion } from '../lib/questions.svelte.ts';

  /**
   * The confirmation dialog. It shows the question that `shell.questions` holds, and reports the user's response. A
   * question can have a checkbox, whose own facts and note are shown while it is checked. A question with a `risk` gets
   * other buttons, which can offer a safer alternative.
   */
  const shell = getShell();
  const question = $derived(shell.questions.currentQuestion);
  const questionLab = $derived.by(() => {
    if (question === null) return undefined;
    // A question stays about the page on which it was asked.
    const route = untrack(() => shell.router.route);
    return question.lab ?? (route.page === 'lab' ? route.lab : undefined);
  });
  setDialogLab(shell, () => questionLab);
  let cancelButton = $state<HTMLButtonElement | null>(null);
  /**
   * The question for which the checkbox is checked. Storing the question instead of a flag makes the next one begin
   * unchecked.
   */
  let checkedQuestion = $state.raw<ConfirmationQuestion | null>(null);
  const isChecked = $derived(checkedQuestion !== null && checkedQuestion === question);
  const facts = $derived(isChecked ? question?.checkbox?.affectedObjects : question?.affectedObjects);
  const note = $derived(isChecked ? question?.checkbox?.note : question?.note);

  /**
   * Cancels the dialog if the user types a character. The text was probably meant for a terminal, so the question has
   * not been read.
   */
  function onkeydown(event: KeyboardEvent): void {
    if (question === null || event.defaultPrevented || !isPrintableKey(event)) return;
    event.preventDefault();
    shell.questions.submitAnswer('no');
  }
</script>

<svelte:window {onkeydown} />

{#if question !== null}
  <Dialog
    open
    title={question.title}
    {...question.risk === undefined ? {} : { width: 580 }}
    {...question.lead === undefined ? {} : { lead: question.lead }}
    onClose={() => shell.questions.submitAnswer('no')}
    focus={() => cancelButton}
  >
    {#if facts}
      <dl>
        {#each facts as [label, text], index (index)}
          <dt>{label}</dt>
          <dd><RichText {text} /></dd>
        {/each}
      </dl>
    {/if}
    {#if note}<p class="note sub">{note}</p>{/if}
    {#if question.checkbox}
      <label>
        <input
          type="checkbox"
          checked={isChecked}
          onchange={(event) => (checkedQuestion = event.currentTarget.checked ? question : null)}
        />
        <span>{question.checkbox.title}</span>
      </label>
    {/if}
    {#snippet actions()}
      {#if question.risk === undefined}
        <Button bind:element={cancelButton} onclick={() => shell.questions.submitAnswer('no')}>
          {question.cancelTitle}
        </Button>
        <Button
          kind={question.isDangerous ? 'danger-primary' : 'primary'}
          onclick={() => shell.questions.submitAnswer(isChecked ? 'with-option' : 'yes')}
        >
          {question.confirmTitle}
        </Button>
      {:else}
        <RiskyButtons
          bind:cancelButton
          confirmTitle={question.confirmTitle}
          cancelTitle={question.cancelTitle}
          alternativeTitle={question.risk.alternativeTitle}
          onAnswer={(answer) => shell.questions.submitAnswer(answer)}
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
