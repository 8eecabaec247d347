<script lang="ts">
  import Play from '@lucide/svelte/icons/play';
  import type { Snippet } from 'svelte';
  import type { WireError } from '../../../shared/errors.ts';
  import { formatShellLine } from '../../../shared/text/shell-line.ts';
  import { InlineFailure } from '../../lib/inline-failure.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Failure from '../../parts/failure.svelte';
  import TypedCommand from '../../parts/typed-command.svelte';
  import { labWords } from '../words.ts';
  import type { TestState } from './test-state.svelte.ts';

  /**
   * The layout that the forms for a drill, a proof and an experiment share: choices at the left, the plan at the right,
   * and below them the equivalent command and the start button.
   */
  interface Props {
    tests: TestState;
    /** The arguments of the `quorate` command that starts the same test. Null while it cannot be started. */
    commandArgs: readonly string[] | null;
    startLabel: string;
    /** Starts the test. @throws if the backend refuses it */
    onStart: () => Promise<void>;
    /** The error that prevented building a plan. */
    planError?: WireError | null;
    /** The controls in the left column. */
    choices: Snippet;
    /** The plan and the forecast. */
    children: Snippet;
  }
  let { tests, commandArgs, startLabel, onStart, planError = null, choices, children }: Props = $props();

  const startFailure = new InlineFailure();
  let isStarting = $state(false);
  /**
   * The command line of the last attempt to start. `startFailure` is shown only while the form still describes that
   * command.
   */
  let attemptedCommandLine = $state('');
  const commandLine = $derived(commandArgs === null ? '' : formatShellLine(['quorate', ...commandArgs]));
  const shownError = $derived((attemptedCommandLine === commandLine ? startFailure.error : null) ?? planError);

  async function startTest(): Promise<void> {
    attemptedCommandLine = commandLine;
    isStarting = true;
    if (await startFailure.attempt(onStart())) tests.close();
    isStarting = false;
  }
</script>

<div class="columns">
  <div class="choices">{@render choices()}</div>
  <!-- Focusable, so that a long plan can be scrolled with the keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <section tabindex="0" aria-label={labWords.test.plan}>
    {#if shownError !== null}<Failure error={shownError} />
    {:else if tests.unavailableReason !== null && !isStarting}<p class="sub">{tests.unavailableReason}.</p>{/if}
    {@render children()}
  </section>
</div>
<div class="foot">
  <div class="grow">
    {#if commandLine !== ''}<TypedCommand lines={[commandLine]} />{/if}
  </div>
  <Button onclick={tests.close}>{pageWords.common.cancel}</Button>
  <Button
    kind="primary"
    icon={Play}
    disabled={commandArgs === null || tests.unavailableReason !== null}
    busy={isStarting}
    onclick={() => void startTest()}
  >
    {startLabel}
  </Button>
</div>

<style>
  /* A fixed height, so that the choices stay under the pointer when the plan changes. */
  .columns {
    display: grid;
    grid-template: clamp(160px, 100vh - 330px, 392px) / 300px minmax(0, 1fr);
    margin: 0 -24px;
    border: solid var(--line);
    border-width: 1px 0;
  }
  .columns > * {
    overflow-y: auto;
    scrollbar-width: thin;
  }
  .choices {
    padding: 12px 12px 12px 16px;
    border-right: 1px solid var(--line);
  }
  .choices :global(h3) {
    padding: 4px 8px;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  section {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: 12px;
    padding: 16px 24px;
    outline-offset: -2px;
    overflow-wrap: anywhere;
  }
  section :global(dl) {
    display: grid;
    grid-template-columns: 84px minmax(0, 1fr);
    gap: 12px;
  }
  section :global(dt) {
    color: var(--ink-3);
    font-size: 12px;
  }
  section :global(ol) {
    padding-left: 24px;
    list-style: decimal;
  }
  section :global(li::marker) {
    color: var(--ink-3);
  }
  section :global(label) {
    display: flex;
    gap: 8px;
    cursor: pointer;
  }
  section :global([type='checkbox']) {
    flex: none;
    width: 16px;
    height: 16px;
    margin: 2px 0 0;
    accent-color: var(--accent);
  }
  .foot {
    display: flex;
    align-items: center;
    gap: 8px;
    padding-top: 16px;
  }
  .foot > :global(button) {
    flex: none;
  }
</style>
