<script lang="ts">
  import { tick, untrack } from 'svelte';
  import { toWireError, type WireError } from '../../../shared/errors.ts';
  import type { Parameter } from '../../../shared/model/request.ts';
  import { formatActionTitleWithNode, formatActionMenuTitle } from '../../../shared/text/action-title.ts';
  import { formatList } from '../../../shared/text/sentences.ts';
  import { listNodesBeyondCut } from '../../../shared/verdict/beyond-cut.ts';
  import { forecastPromotion } from '../../../shared/verdict/promotion-forecast.ts';
  import { findRemedySecondPrimaryRisk } from '../../../shared/verdict/second-primary.ts';
  import { RemedyRunner } from '../../lib/remedies.ts';
  import { formatRemedyTitle } from '../../../shared/text/remedy-title.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { findErrorField, omitEmptyValues, replaceKeysWithTitles, listParameterTitles } from '../../lib/parameters.ts';
  import Button from '../../parts/button.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Field from '../../parts/field.svelte';
  import Notice from '../../parts/notice.svelte';
  import ParameterField from '../../parts/parameter-field.svelte';
  import RiskyButtons from '../../parts/risky-buttons.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { getInitialFormValues } from './choices.ts';
  import Forecast from './forecast.svelte';
  import type { RequestedAction, ActionTasks } from './action-tasks.svelte.ts';
  import { ActionCautionState } from './caution.svelte.ts';

  /**
   * The dialog that starts one of the recipe's actions. It has the node and parameter fields, and for a promotion the
   * forecast of its effects. It can show three warnings: of a split brain, of data loss, and the recipe's caution for
   * the chosen node.
   * An action is *risky* if it can cause a split brain, in one of three ways: it promotes a replica while the old
   * primary stays, it starts a server that may come up as a second primary, or a split brain is its purpose. A risky
   * action cannot be submitted with Enter, and the focus starts on Cancel.
   */
  interface Props {
    requested: RequestedAction;
    tasks: ActionTasks;
  }
  let { requested, tasks }: Props = $props();

  const words = labWords.actions;
  const lab = getLab();
  const shell = getShell();
  const action = untrack(() => requested.action);
  const { forAll: allNodesHelp, loses: dataLossText } = action;
  const canRunOnAllNodes = allNodesHelp !== undefined;
  const allNodesValue = '';
  /** The members that the user can choose from. */
  const nodes = $derived(
    lab.liveView?.nodes
      .filter(({ state, auxiliary }) => state !== 'gone' && auxiliary === undefined)
      .map(({ name }) => name) ?? [],
  );
  let values = $state(
    getInitialFormValues(
      action.parameters,
      untrack(() => requested.settings),
    ),
  );
  /** The node that the action runs on, or `allNodesValue`. */
  let node = $state(untrack(() => requested.node ?? (canRunOnAllNodes ? allNodesValue : nodes[0]) ?? ''));
  let error = $state.raw<WireError | null>(null);
  let busy = $state(false);
  let form = $state<HTMLFormElement | null>(null);
  let cancelButton = $state<HTMLButtonElement | null>(null);

  const invalidField = $derived(findErrorField(error, ['node', ...action.parameters.map(({ key }) => key)]));
  const errorText = $derived(
    error === null ? '' : replaceKeysWithTitles(error.message, listParameterTitles(action.parameters)),
  );
  const getFieldError = (key: string) => (invalidField === key ? errorText : undefined);
  const getFieldFix = (key: string) => (invalidField === key ? error?.fix : undefined);
  const isOnAllNodes = $derived(canRunOnAllNodes && node === allNodesValue);
  const isForced = $derived(String(values['force']) === 'true');
  /** The predicted effects if the action promotes a replica. Null for any other action. */
  const forecast = $derived.by(() => {
    const { promotes } = action;
    const { liveView } = lab;
    if (promotes === undefined || liveView === null) return null;
    return forecastPromotion(liveView.databases, {
      node,
      promotes,
      settings: values,
      nodesBeyondPartition: listNodesBeyondCut(liveView, node),
    });
  });
  const recipeActions = $derived(lab.recipe?.actions ?? []);
  /**
   * Set if the action starts a server that may come up as a second primary. It has a warning text (`caution`), and
   * perhaps a safe remedy to run instead.
   */
  const secondPrimaryRisk = $derived(
    lab.liveView && findRemedySecondPrimaryRisk(lab.liveView, { do: 'action', action: action.id, node }, recipeActions),
  );
  const splitWarning = $derived(forecast?.splitBrainWarning ?? secondPrimaryRisk?.caution ?? null);
  const splitsOnPurpose = action.splits === true;
  const isRisky = $derived(splitWarning !== null || splitsOnPurpose);
  /** The parameters to show. When the action runs on all nodes at once, it takes no parameter other than `force`. */
  const shownParameters = $derived(
    action.parameters.flatMap((parameter) => {
      if (parameter.key === 'force') return adaptForceParameter(parameter) ?? [];
      return isOnAllNodes ? [] : [parameter];
    }),
  );

  /**
   * Returns the `force` parameter as it is shown, or null to hide it. It is only hidden for a promotion in which it has
   * nothing to overrule, and only if it was not preset and is not set now.
   */
  function adaptForceParameter(parameter: Parameter): Parameter | null {
    const isPreset = requested.settings['force'] !== undefined;
    if (forecast === null || isPreset) return parameter;
    // The guard refuses the promotion if one of `comparedNodes` has writes that the chosen node lacks.
    const canGuardRefuse = forecast.comparedNodes.length > 0;
    if (canGuardRefuse) return { ...parameter, help: words.forceHelp(node, formatList(forecast.comparedNodes, 'or')) };
    return isForced ? parameter : null;
  }
  /**
   * The action's general warning about data loss. It is omitted if the forecast of a promotion lists the losses itself,
   * which it can only do if it knows what becomes of the old primary.
   */
  const generalLossWarning = $derived.by(() => {
    // `ends` lists the states in which the promotion demotes or kills an old primary. It is empty if they are unknown.
    const isEffectOnOldPrimaryUnknown = action.promotes?.ends.length === 0;
    const doesForecastListLosses = forecast !== null && !isEffectOnOldPrimaryUnknown;
    return doesForecastListLosses ? undefined : dataLossText;
  });
  /**
   * The data loss warning. If the backend has refused the action, and the user now forces it on the same node, the
   * warning is the text of that refusal, because it says how many writes would be lost.
   */
  const lossWarning = $derived.by(() => {
    const isSameNode = requested.node === null || requested.node === node;
    const isForcingRefusedAction = isForced && requested.refusal !== '' && isSameNode;
    return isForcingRefusedAction ? requested.refusal : generalLossWarning;
  });
  /** The recipe's caution, which is requested again whenever the node or a value changes. */
  const caution = new ActionCautionState(lab, action);
  $effect(() => caution.request(isOnAllNodes ? null : node, omitEmptyValues(values, action.parameters)));
  const hasNoFields = $derived(action.parameters.length === 0 && action.on === 'lab');

  const shouldFocusCancel = $derived(isRisky || (hasNoFields && dataLossText !== undefined));

  async function start(): Promise<void> {
    busy = true;
    try {
      await tasks.start(
        action,
        action.on === 'node' && !isOnAllNodes ? node : null,
        omitEmptyValues(values, isOnAllNodes ? shownParameters : action.parameters),
      );
    } catch (thrown) {
      error = toWireError(thrown);
      await tick();
      form?.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus();
    }
    busy = false;
  }

  const unforcedSubmitLabel = $derived(
    isOnAllNodes ? formatActionTitleWithNode(action, words.allNodes) : formatActionMenuTitle(action, node),
  );
  const submitLabel = $derived(isForced ? words.submitByForce(unforcedSubmitLabel) : unforcedSubmitLabel);

  const hasMultilineField = action.parameters.some((parameter) => parameter.type === 'text' && parameter.lines);
  const dialogTitle = $derived.by(() => {
    const presetNode = requested.node === null ? null : node;
    return formatActionTitleWithNode(action, isOnAllNodes ? words.allNodes : presetNode, ' · ');
  });

  /** Handles the buttons of a risky action: run it anyway, cancel, or run the safe remedy instead. */
  function handleChoice(chosen: 'yes' | 'no' | 'instead'): void {
    if (chosen === 'yes') return void start();
    const safeRemedy = chosen === 'instead' ? secondPrimaryRisk?.safeRemedy : null;
    tasks.closeDialog();
    if (safeRemedy != null) void new RemedyRunner(shell).apply(lab.name, safeRemedy);
  }

  function setValue(key: string, value: string | number | boolean): void {
    values[key] = value;
    if (invalidField === key) error = null;
  }
</script>

<Dialog
  open
  title={dialogTitle}
  lead={forecast?.lead ?? action.help}
  width={hasMultilineField || secondPrimaryRisk !== null ? 640 : 520}
  onClose={() => tasks.closeDialog()}
  focus={() =>
    shouldFocusCancel ? cancelButton : (form?.querySelector<HTMLElement>('input, select, textarea') ?? null)}
>
  <form
    id="action"
    novalidate
    bind:this={form}
    onsubmit={(event) => {
      event.preventDefault();
      if (!busy && !isRisky) void start();
    }}
  >
    {#if splitWarning !== null}<Notice kind="danger" title={words.splitBrainWarningTitle} text={splitWarning} />{/if}
    {#if forecast !== null}<Forecast {forecast} otherEffects={action.promotes?.also} />{/if}
    {#if action.on === 'node'}
      <Field
        title={words.nodeFieldTitle}
        help={(isOnAllNodes ? allNodesHelp : action.whichNode) ?? ''}
        error={getFieldError('node')}
        fix={getFieldFix('node')}
      >
        {#snippet control({ id, describedBy, invalid })}
          <select {id} class="all" bind:value={node} aria-describedby={describedBy} aria-invalid={invalid}>
            {#if canRunOnAllNodes}<option value={allNodesValue}>{words.allNodes}</option>{/if}
            {#each nodes as name (name)}<option value={name}>{name}</option>{/each}
          </select>
        {/snippet}
      </Field>
    {/if}
    {#each shownParameters as parameter (parameter.key)}
      <ParameterField
        {parameter}
        value={values[parameter.key]}
        error={getFieldError(parameter.key)}
        fix={getFieldFix(parameter.key)}
        suggestion={invalidField === parameter.key ? error?.suggestion : undefined}
        onValue={(value) => setValue(parameter.key, value)}
      />
    {/each}
    {#if caution.text !== null}<Notice kind="warn" title={words.cautionTitle} text={caution.text} />{/if}
    {#if lossWarning !== undefined}<Notice
        kind={isForced ? 'danger' : 'warn'}
        title={words.dataLossTitle}
        text={lossWarning}
      />{/if}
    {#if error !== null && invalidField === null}
      <Notice kind="danger" urgent title={words.notStarted} text="{errorText} {error.fix ?? ''}" />
    {/if}
  </form>
  {#snippet actions()}
    {#if isRisky}
      <RiskyButtons
        bind:cancelButton
        confirmTitle={splitWarning === null ? submitLabel : words.submitAnyway(submitLabel)}
        cancelTitle={words.cancel}
        alternativeTitle={secondPrimaryRisk?.safeRemedy == null
          ? null
          : formatRemedyTitle(secondPrimaryRisk.safeRemedy, recipeActions)}
        {busy}
        onAnswer={handleChoice}
      />
    {:else}
      <Button bind:element={cancelButton} onclick={() => tasks.closeDialog()}>{words.cancel}</Button>
      <Button
        kind={lossWarning === undefined && !isForced ? 'primary' : 'danger-primary'}
        type="submit"
        form="action"
        {busy}
      >
        {submitLabel}
      </Button>
    {/if}
  {/snippet}
</Dialog>

<style>
  form {
    display: grid;
    gap: 10px;
  }
  .all {
    width: 100%;
  }
</style>
