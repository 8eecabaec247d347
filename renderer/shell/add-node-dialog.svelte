<script lang="ts">
  import { untrack } from 'svelte';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import type { LabView } from '../../shared/model/lab.ts';
  import type { Parameter } from '../../shared/model/request.ts';
  import { chooseDefaultZone, noZone } from '../../shared/model/zone-layout.ts';
  import { listZones } from '../../shared/model/zones.ts';
  import { findFreeNodeName } from '../../shared/verdict/resize-forecast.ts';
  import { isPrintableKey } from '../lib/key-press.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import ErrorNotice from '../parts/error-notice.svelte';
  import ParameterField from '../parts/parameter-field.svelte';
  import { ResizeForecastState } from './resize-forecast-state.svelte.ts';
  import ResizeForecast from './resize-forecast.svelte';

  /** The dialog that forecasts a new node, and adds it. In a lab with zones, it also asks for the zone. */
  interface Props {
    lab: string;
    view: LabView;
    onClose: () => void;
  }
  let { lab, view, onClose }: Props = $props();
  const shell = getShell();
  const zoneWords = words.zones;
  const formId = $props.id();
  /** The value of the choice "A new zone". No zone can have this name. */
  const newZone = '';

  const { hasZones, choices, defaultZone } = untrack(() => ({
    hasZones: view.nodes.some(({ zone }) => zone !== undefined),
    choices: [
      ...listZones(view.nodes).map((zone) => ({ value: zone.name, title: zoneWords.existingZone(zone) })),
      { value: newZone, title: zoneWords.newZone },
      { value: noZone, title: zoneWords.noZone },
    ],
    defaultZone: chooseDefaultZone(view.request, view.nodes, findFreeNodeName(view.nodes)),
  }));
  // The default can be a zone that has lost all its nodes.
  const isDefaultListed = choices.some(({ value }) => value === defaultZone);
  const zoneParameter: Parameter = {
    key: 'zone',
    type: 'choice',
    title: zoneWords.zone,
    help: '',
    default: noZone,
    choices,
  };
  const nameParameter: Parameter = {
    key: 'name',
    type: 'text',
    title: zoneWords.newZoneName,
    help: zoneWords.newZoneHelp,
    default: '',
    max: 64,
    required: true,
  };

  let choice = $state(isDefaultListed ? defaultZone : newZone);
  let newName = $state(isDefaultListed ? '' : defaultZone);
  let isAdding = $state(false);
  let refusal = $state.raw<{ readonly zone: string; readonly error: WireError } | null>(null);
  const zone = $derived(choice === newZone ? newName.trim() : choice);
  const error = $derived(refusal?.zone === zone ? refusal.error : null);
  const nameError = $derived(choice === newZone && error?.field === 'zone' ? error : null);

  const request = $derived({ lab, ...(hasZones && zone !== '' ? { zone } : {}) });
  const forecast = new ResizeForecastState();
  const canAdd = $derived(forecast.canStart && (!hasZones || zone !== ''));
  let cancelButton = $state<HTMLButtonElement | null>(null);

  $effect(() => {
    const input = request;
    if (!isAdding) return forecast.follow((signal) => shell.client.call('member.previewAdd', input, signal));
    return undefined;
  });

  /** Without a field, typed text was probably meant for a terminal, and its first letter has opened the dialog. */
  function onkeydown(event: KeyboardEvent): void {
    if (hasZones || isAdding || event.defaultPrevented || !isPrintableKey(event)) return;
    event.preventDefault();
    onClose();
  }

  async function addNode(event: Event, stepByStep = false): Promise<void> {
    event.preventDefault();
    if (isAdding || !canAdd) return;
    const [input, chosenZone, close] = [request, zone, onClose];
    isAdding = true;
    try {
      const { runId } = await shell.callWithRecipeApproval('member.add', {
        ...input,
        ...(stepByStep && { stepByStep }),
      });
      close();
      shell.followRun(input.lab, runId);
    } catch (thrown) {
      const failure = toWireError(thrown);
      refusal = failure.code === 'cancelled' ? null : { zone: chosenZone, error: failure };
      isAdding = false;
    }
  }
</script>

<svelte:window {onkeydown} />

<Dialog
  open
  title={zoneWords.addTitle(lab)}
  lead={words.resize.addLead}
  width={520}
  {onClose}
  focus={() => (hasZones ? null : cancelButton)}
>
  <form id={formId} class:has-fields={hasZones} novalidate onsubmit={(event) => void addNode(event)}>
    {#if hasZones}
      <ParameterField parameter={zoneParameter} value={choice} onValue={(value) => (choice = String(value))} />
    {/if}
    {#if hasZones && choice === newZone}
      <ParameterField
        parameter={nameParameter}
        value={newName}
        error={nameError?.message}
        fix={nameError?.fix}
        onValue={(value) => (newName = String(value))}
      />
    {/if}
  </form>
  {#if error !== null && nameError === null}<ErrorNotice {error} />{:else}<ResizeForecast state={forecast} />{/if}
  {#snippet actions()}
    <Button bind:element={cancelButton} onclick={onClose}>{words.common.cancel}</Button>
    <Button
      disabled={!canAdd || isAdding}
      title={words.resize.stepByStepTooltip}
      onclick={(event) => void addNode(event, true)}
    >
      {words.home.stepByStep}
    </Button>
    <Button kind="primary" type="submit" form={formId} disabled={!canAdd} busy={isAdding}>
      {zoneWords.addButton}
    </Button>
  {/snippet}
</Dialog>

<style>
  .has-fields {
    margin-bottom: 12px;
  }
</style>
