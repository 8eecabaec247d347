<script lang="ts">
  import { untrack } from 'svelte';
  import { listSharedNetworks, type FaultyLink } from '../../../shared/links/overview.ts';
  import { describeLinkInput } from '../../../shared/text/link-text.ts';
  import { forecastLinkFaults } from '../../../shared/verdict/link-forecast.ts';
  import { InlineFailure } from '../../lib/inline-failure.svelte.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Button from '../../parts/button.svelte';
  import Failure from '../../parts/failure.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { buildLinkCallInput, formatLinkCommand } from './commands.ts';
  import { parseLinkForm, expandLinkDirections, createLinkForm, findLinkFormError } from './link-form.ts';
  import LinkInputs from './link-inputs.svelte';
  import { getLinks } from './link-tasks.svelte.ts';
  import Preview from './preview.svelte';
  import Progress from './progress.svelte';

  /**
   * The form in the side panel that injects a fault into the link between two nodes: a cut, or delay, jitter, loss and
   * a rate limit. It previews the commands, and asks for confirmation with a forecast.
   */
  interface Props {
    from: string;
    to: string;
    /** If the link has a fault, the form is prefilled from it. */
    existingFault: FaultyLink | undefined;
  }
  let { from, to, existingFault }: Props = $props();

  const lab = getLab();
  const shell = getShell();
  const linkFaultState = getLinks();
  const { form: words, scope: scopeWords } = labWords.links;
  const failure = new InlineFailure();
  const networks = $derived(lab.liveView === null ? [] : listSharedNetworks(lab.liveView, [from, to]));
  // The form is prefilled only once. The fault names its network by title, and the form by role.
  let form = $state(
    untrack(() =>
      createLinkForm(existingFault, networks.find(({ title }) => title === existingFault?.limitedToNetworks[0])?.role),
    ),
  );
  const validationError = $derived(findLinkFormError(form));
  const request = $derived(parseLinkForm(form, from, to));
  const actionText = $derived(words.actionTitle(request.link.loss === 100));
  let firstInput = $state<HTMLElement | null>(null);

  $effect(() => {
    if (!linkFaultState.shouldFocusForm || firstInput === null) return;
    linkFaultState.shouldFocusForm = false;
    firstInput.focus();
  });

  /** Asks for confirmation, with a forecast of the fault's effect, and then injects the fault. */
  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (lab.liveView === null || validationError !== null || linkFaultState.isChanging) return;
    const submitted = request;
    const directions = expandLinkDirections(submitted);
    const isConfirmed = await shell.questions.confirm({
      title: words.confirmQuestion(actionText, from, to),
      lead: forecastLinkFaults(lab.liveView, directions).map(labWords.side.withFullStop).join(' '),
      affectedObjects: [
        [words.fault, directions.map(describeLinkInput).join('\n')],
        [scopeWords.network, networks.find(({ role }) => role === form.network)?.title ?? scopeWords.allNetworks],
        [words.durationLabel, submitted.seconds === null ? scopeWords.untilHealed : words.duration(submitted.seconds)],
        [labWords.break.command, `\`${formatLinkCommand(lab.name, submitted)}\``],
      ],
      cancelTitle: labWords.break.cancel,
      confirmTitle: actionText,
      isDangerous: true,
    });
    if (isConfirmed) await failure.attempt(linkFaultState.setFault(submitted));
  }
</script>

<form onsubmit={(event) => void submit(event)}>
  <LinkInputs {from} {to} {networks} bind:form bind:firstInput />
  <div class="across end">
    {#if validationError === null}<Preview
        command={formatLinkCommand(lab.name, request)}
        input={buildLinkCallInput(lab.name, request)}
        submitErrorMessage={failure.error?.message}
      />{/if}
    <p class="c-warn t12" class:unseen={validationError === null} aria-live="polite">{validationError ?? ''}</p>
    <div>
      <Button small type="submit" disabled={validationError !== null} busy={linkFaultState.isChanging}>
        {labWords.break.withEllipsis(actionText)}
      </Button>
    </div>
    <Progress />
    {#if failure.error !== null}<Failure error={failure.error} />{/if}
  </div>
</form>

<style>
  form {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    gap: 6px 8px;
  }
  .across {
    grid-column: 1 / -1;
  }
  .end {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    margin-top: 4px;
  }
</style>
