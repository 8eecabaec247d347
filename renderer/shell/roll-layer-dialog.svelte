<script lang="ts">
  import { untrack } from 'svelte';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import type { LabView } from '../../shared/model/lab.ts';
  import { noLayerValue } from '../../shared/model/layer-upgrade.ts';
  import { upgradeId } from '../../shared/model/recipe.ts';
  import type { Parameter } from '../../shared/model/request.ts';
  import {
    findCustomisationKey,
    formatCustomisation,
    listCustomisationFields,
    parseCustomisation,
  } from '../home/customisation.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import ErrorNotice from '../parts/error-notice.svelte';
  import Notice from '../parts/notice.svelte';
  import ParameterField from '../parts/parameter-field.svelte';
  import TaskDialog from '../parts/task-dialog.svelte';

  /**
   * The dialog that rolls a lab, or one member, onto other packages or another layer. The first submit has the layer
   * approved, and shows what can be rolled back. The second starts the upgrade.
   */
  interface Props {
    lab: string;
    view: LabView;
    onClose: () => void;
  }
  let { lab, view, onClose }: Props = $props();
  const shell = getShell();
  const text = words.rollLayer;
  const formId = $props.id();
  const allNodes = '';

  const { request: labRequest, nodes } = untrack(() => view);
  const members = nodes.filter(({ state, auxiliary }) => state !== 'gone' && auxiliary === undefined);
  const nodeParameter: Parameter = {
    key: 'node',
    type: 'choice',
    ...text.node,
    default: allNodes,
    choices: [{ value: allNodes, title: text.allNodes }, ...members.map(({ name }) => ({ value: name, title: name }))],
  };
  const fields = listCustomisationFields({}, {});

  const texts = $state(formatCustomisation(labRequest));
  let node = $state(allNodes);
  let isBusy = $state(false);
  /** The backend's response to a request, which only holds while the form still has these values. */
  let response = $state.raw<{ readonly to: string; readonly caution?: string; readonly error?: WireError } | null>(
    null,
  );

  const request = $derived.by(() => {
    const { packages, layer = noLayerValue } = parseCustomisation(texts);
    const settings = { layer, packages: packages?.join(',') ?? noLayerValue };
    return { lab, action: upgradeId, ...(node === allNodes ? {} : { node }), settings };
  });
  const { caution, error } = $derived(
    response?.to === JSON.stringify(request) ? response : { caution: undefined, error: undefined },
  );
  const invalidField = $derived(error === undefined ? undefined : findCustomisationKey(error));

  async function submit(event: Event): Promise<void> {
    event.preventDefault();
    if (isBusy) return;
    const [input, close, to] = [request, onClose, JSON.stringify(request)];
    isBusy = true;
    try {
      if (caution === undefined) {
        response = { to, caution: (await shell.callWithRecipeApproval('action.caution', input)).caution ?? '' };
      } else {
        const { runId } = await shell.callWithRecipeApproval('lab.action', input);
        close();
        shell.showRunAsPanel(input.lab, runId);
        shell.followRun(input.lab, runId);
      }
    } catch (thrown) {
      const failure = toWireError(thrown);
      response = failure.code === 'cancelled' ? null : { to, error: failure };
    }
    isBusy = false;
  }
</script>

<TaskDialog title={text.title(lab)} lead={text.lead} canCancel {onClose}>
  <form id={formId} novalidate onsubmit={(event) => void submit(event)}>
    <ParameterField parameter={nodeParameter} value={node} onValue={(value) => (node = String(value))} />
    {#each fields as parameter (parameter.key)}
      {@const fieldError = invalidField === parameter.key ? error : undefined}
      <ParameterField
        {parameter}
        value={texts[parameter.key]}
        error={fieldError?.message}
        fix={fieldError?.fix}
        minRows={2}
        onValue={(value) => (texts[parameter.key] = String(value))}
      />
    {/each}
  </form>
  {#if caution !== undefined}
    <Notice kind="warn" title={text.cautionTitle} text={caution} />
  {:else if error !== undefined && invalidField === undefined}
    <ErrorNotice {error} />
  {/if}
  {#snippet buttons()}
    <Button kind="primary" type="submit" form={formId} busy={isBusy}>
      {caution === undefined ? text.check : text.roll(node === allNodes ? text.allNodes : node)}
    </Button>
  {/snippet}
</TaskDialog>

<style>
  form {
    display: grid;
    gap: 10px;
  }
</style>
