<script lang="ts">
  import { untrack } from 'svelte';
  import { buildLinkOverview, listSharedNetworks } from '../../../shared/links/overview.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import type { NodeGroup } from '../../../shared/model/zones.ts';
  import { forecastLinkFaults } from '../../../shared/verdict/link-forecast.ts';
  import { InlineFailure } from '../../lib/inline-failure.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Failure from '../../parts/failure.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { labWords } from '../words.ts';
  import { buildLinkCallInput, formatLinkCommand } from './commands.ts';
  import { createLinkForm, expandLinkDirections, findLinkFormError, parseLinkForm } from './link-form.ts';
  import LinkInputs from './link-inputs.svelte';
  import { getLinks } from './link-tasks.svelte.ts';
  import Preview from './preview.svelte';
  import Progress from './progress.svelte';

  /** The dialog that injects the same fault into all links between two zones, with its forecast and its commands. */
  interface Props {
    view: LabView;
    zones: readonly [NodeGroup, NodeGroup];
  }
  let { view, zones }: Props = $props();

  const links = getLinks();
  const words = labWords.links.zones;
  const failure = new InlineFailure();
  const [from, to] = $derived(zones);
  const networks = $derived(listSharedNetworks(view, [...from.nodes, ...to.nodes]));
  let form = $state(untrack(createInitialForm));
  let cancelButton = $state<HTMLButtonElement | null>(null);
  const validationError = $derived(findLinkFormError(form));
  const request = $derived({ ...parseLinkForm(form, from.name, to.name), zones });
  const close = () => (links.dialogZones = null);

  /** Starts from a present fault between the zones, because the new one replaces it. */
  function createInitialForm() {
    const fault = buildLinkOverview(view).allFaults.find((one) =>
      zones.every(({ nodes }) => nodes.includes(one.from) || nodes.includes(one.to)),
    );
    if (fault === undefined) return createLinkForm();
    const network = networks.find(({ title }) => title === fault.limitedToNetworks[0]);
    return createLinkForm({ ...fault, from: (from.nodes.includes(fault.from) ? from : to).name }, network?.role);
  }

  async function apply(): Promise<void> {
    if (!links.isChanging && (await failure.attempt(links.setFault(request)))) close();
  }
</script>

<Dialog
  open
  title={words.title(from.name, to.name)}
  lead={words.introduction}
  width={760}
  onClose={close}
  focus={() => cancelButton}
>
  <div class="columns">
    <div class="fields"><LinkInputs from={from.name} to={to.name} {networks} bind:form /></div>
    <div class="details">
      <section aria-label={labWords.break.forecast} aria-live="polite">
        {#if validationError === null}
          <h3>{labWords.break.forecast}</h3>
          {#each forecastLinkFaults(view, expandLinkDirections(request)) as sentence (sentence)}
            <p><Unbroken text={labWords.side.withFullStop(sentence)} /></p>
          {/each}
        {:else}<p class="c-warn">{validationError}</p>{/if}
      </section>
      {#if validationError === null}
        <Preview
          command={formatLinkCommand(view.name, request)}
          input={buildLinkCallInput(view.name, request)}
          submitErrorMessage={failure.error?.message}
        />
      {/if}
    </div>
  </div>
  {#snippet actions()}
    <div class="grow state">
      <Progress />
      {#if failure.error !== null}<Failure error={failure.error} />{/if}
    </div>
    <Button bind:element={cancelButton} onclick={close}>
      {pageWords.common[links.isChanging ? 'close' : 'cancel']}
    </Button>
    <Button
      kind="danger-primary"
      disabled={validationError !== null}
      busy={links.isChanging}
      onclick={() => void apply()}
    >
      {words.applyButton(form.isCut)}
    </Button>
  {/snippet}
</Dialog>

<style>
  /* A minimum height, so that the inputs stay under the pointer when a cut hides some of them. */
  .columns {
    display: grid;
    grid-template-columns: 280px minmax(0, 1fr);
    gap: 16px;
    min-height: 290px;
  }
  .fields,
  .details {
    display: grid;
    align-content: start;
  }
  .fields {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    gap: 6px 8px;
  }
  .details {
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
    padding-left: 16px;
    border-left: 1px solid var(--line);
  }
  .state {
    align-self: center;
  }
</style>
