<script lang="ts">
  import { untrack } from 'svelte';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import type { LabView } from '../../shared/model/lab.ts';
  import type { Parameter } from '../../shared/model/request.ts';
  import { chooseDefaultZone, noZone } from '../../shared/model/zone-layout.ts';
  import { listZones } from '../../shared/model/zones.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import ErrorNotice from '../parts/error-notice.svelte';
  import ParameterField from '../parts/parameter-field.svelte';

  /** The dialog that adds a node to a lab with zones, and asks for its zone. */
  interface Props {
    lab: string;
    view: LabView;
    /** Says what another node changes. */
    forecast: string;
    onClose: () => void;
  }
  let { lab, view, forecast, onClose }: Props = $props();
  const shell = getShell();
  const zoneWords = words.zones;
  const formId = $props.id();
  /** The value of the choice "A new zone". No zone can have this name. */
  const newZone = '';

  const { choices, defaultZone } = untrack(() => ({
    choices: [
      ...listZones(view.nodes).map((zone) => ({ value: zone.name, title: zoneWords.existingZone(zone) })),
      { value: newZone, title: zoneWords.newZone },
      { value: noZone, title: zoneWords.noZone },
    ],
    defaultZone: chooseDefaultZone(view.request, view.nodes, findFreeNodeName()),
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

  function findFreeNodeName(): string {
    const names = view.nodes.map(({ name }) => name);
    let number = 1;
    while (names.includes(`node-${number}`)) number++;
    return `node-${number}`;
  }

  async function addNode(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (isAdding || zone === '') return;
    const [request, close] = [{ lab, zone }, onClose];
    isAdding = true;
    try {
      const { runId } = await shell.callWithRecipeApproval('member.add', request);
      close();
      shell.followRun(request.lab, runId);
    } catch (thrown) {
      const failure = toWireError(thrown);
      refusal = failure.code === 'cancelled' ? null : { zone: request.zone, error: failure };
      isAdding = false;
    }
  }
</script>

<Dialog open title={zoneWords.addTitle(lab)} lead={forecast} width={520} {onClose}>
  <form id={formId} novalidate onsubmit={(event) => void addNode(event)}>
    <ParameterField parameter={zoneParameter} value={choice} onValue={(value) => (choice = String(value))} />
    {#if choice === newZone}
      <ParameterField
        parameter={nameParameter}
        value={newName}
        error={nameError?.message}
        fix={nameError?.fix}
        onValue={(value) => (newName = String(value))}
      />
    {/if}
  </form>
  {#if error !== null && nameError === null}<ErrorNotice {error} />{/if}
  {#snippet actions()}
    <Button onclick={onClose}>{words.common.cancel}</Button>
    <Button kind="primary" type="submit" form={formId} disabled={zone === ''} busy={isAdding}>
      {zoneWords.addButton}
    </Button>
  {/snippet}
</Dialog>
