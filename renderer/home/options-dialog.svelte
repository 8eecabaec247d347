<script lang="ts">
  import { untrack } from 'svelte';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import { listLabFileActions } from '../../shared/model/member-actions.ts';
  import {
    memoryLimits,
    getNodeLimits,
    offersContainersAndVms,
    type DraftRequest,
    type LabRequest,
    type Parameter,
  } from '../../shared/model/request.ts';
  import type { RecipeCard } from '../../shared/model/recipe-card.ts';
  import { LabTasks } from '../lib/lab-tasks.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Field from '../parts/field.svelte';
  import Mark from '../parts/mark.svelte';
  import Notice from '../parts/notice.svelte';
  import ParameterField from '../parts/parameter-field.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { groupDeployFormErrors, createDeployForm, toDeployRequestInput, toDraftRequest } from './form.ts';
  import EngineTargetFields from './engine-target-fields.svelte';
  import GivenConsent from './given-consent.svelte';
  import { listZones } from '../../shared/model/zones.ts';
  import { toZoneField } from '../../shared/model/zone-layout.ts';
  import { listCustomisationFields } from './customisation.ts';
  import SecretFields from '../parts/secret-fields.svelte';
  import {
    isMultilineSecret,
    listMissingSecrets,
    pickSecrets,
    type SecretValues,
  } from '../../shared/model/secret-markers.ts';

  /**
   * The dialog that deploys a recipe with options: name, engine, nodes, zones, memory and the recipe's settings. The
   * backend validates the form as the user types.
   */
  interface Props {
    recipe: RecipeCard;
    /** The values with which the form starts. They come from a lab file, a URL or another lab. */
    asked?: DraftRequest;
    /** A text under the title, e.g. from which file the form was filled in. */
    lead?: string;
    onClose: () => void;
  }
  let { recipe, asked: initialRequest = {}, lead, onClose }: Props = $props();
  const shell = getShell();
  const tasks = new LabTasks(shell);

  let form = $state(untrack(() => createDeployForm(initialRequest, recipe.parameters, recipe.defaultNodes)));
  let validRequest = $state.raw<LabRequest | null>(null);
  let validationError = $state.raw<WireError | null>(null);
  let deployError = $state.raw<WireError | null>(null);
  let formElement = $state<HTMLElement | null>(null);
  let isDeploying = $state(false);
  let isCheckSlow = $state(false);
  /** A check usually ends sooner, and a note after each key would flicker. */
  const slowCheckMs = 400;
  let nameField = $state<HTMLInputElement | null>(null);

  /** The actions of a lab file that run after the deploy. The form shows them, but they cannot be edited. */
  const followUps = $derived(initialRequest.then ?? []);
  const formInput = $derived({
    ...toDeployRequestInput(recipe.kind, form, recipe.parameters),
    ...(recipe.version === undefined ? {} : { recipeVersion: recipe.version.hash }),
    ...(followUps.length === 0 ? {} : { then: followUps.map((followUp) => ({ ...followUp })) }),
  });
  let typedSecrets = $state.raw<SecretValues>({});
  const secretNames = $derived(listMissingSecrets(formInput));
  const input = $derived({
    ...formInput,
    ...(secretNames.length > 0 && { secrets: pickSecrets(secretNames, typedSecrets) }),
  });
  const isValid = $derived(validationError === null && listMissingSecrets(input, input.secrets).length === 0);
  const errors = $derived(groupDeployFormErrors(validationError ?? deployError, recipe.parameters));
  const getFieldError = (field: string) => ({
    error: errors.byField.get(field)?.message,
    fix: errors.byField.get(field)?.fix,
    suggestion: errors.byField.get(field)?.suggestion,
  });

  const nodesParameter = $derived<Parameter>({
    key: 'nodes',
    type: 'integer',
    title: words.options.nodes,
    unit: '',
    ...getNodeLimits(recipe),
    help: words.options.nodesHelp(getNodeLimits(recipe).min, getNodeLimits(recipe).max),
    default: validRequest?.zones?.length ?? recipe.defaultNodes,
  });
  const plannedZones = $derived(
    listZones((validRequest?.zones ?? []).map((zone, index) => ({ name: `node-${index + 1}`, ...toZoneField(zone) }))),
  );
  const zonesParameter = $derived<Parameter>({
    key: 'zones',
    type: 'text',
    title: words.zones.title,
    help: plannedZones.length === 0 ? words.zones.help : words.zones.placement(plannedZones),
    default: '',
    max: 2000,
  });
  /**
   * The default memory, as the backend chose it when the field was last empty. Settings and virtual machines can need
   * more than the recipe's own default.
   */
  let defaultMemoryMiB = $state(untrack(() => recipe.memoryMiB ?? memoryLimits.default));
  const memoryParameter = $derived<Parameter>({
    key: 'memoryMiB',
    type: 'integer',
    title: words.options.memory,
    ...memoryLimits,
    help: words.options.memoryHelp(defaultMemoryMiB),
    default: defaultMemoryMiB,
  });
  /**
   * The multi-line settings that are pre-filled, e.g. the preseeds of another lab. They get a column of their own, so
   * that they can be read and edited.
   */
  const longTextParameters = untrack(() =>
    recipe.parameters.filter((parameter) => {
      const isMultiLine = parameter.type === 'text' && parameter.lines;
      return isMultiLine && (initialRequest.settings?.[parameter.key] ?? '') !== '';
    }),
  );
  const otherParameters = $derived(recipe.parameters.filter((one) => !longTextParameters.includes(one)));
  const commonParameters = $derived(otherParameters.filter(({ rare }) => rare !== true));
  const rareParameters = $derived(otherParameters.filter(({ rare }) => rare === true));
  const customFields = $derived(listCustomisationFields(recipe, initialRequest));
  /**
   * Nodes get no privileges on the host if they are local virtual machines, or run on an Incus cluster (the only target
   * that offers both containers and virtual machines).
   */
  const possiblePrivileges = $derived(
    form.engineTarget === 'vm' || offersContainersAndVms(form.engineTarget) ? [] : recipe.privileges,
  );
  /** The privileges that apply now. Some apply only while a setting is on. */
  const privileges = $derived(
    possiblePrivileges.filter(({ with: settingKey }) => settingKey === undefined || form.settings[settingKey] === true),
  );
  /** Rare settings are collapsed, unless one of them was filled in or is invalid. */
  let areRareSettingsShown = $state(
    untrack(
      () =>
        Object.values(form.customisation).some(Boolean) ||
        rareParameters.some(
          ({ key, default: defaultValue }) => (initialRequest.settings?.[key] ?? defaultValue) !== defaultValue,
        ),
    ),
  );
  $effect(() => {
    const keys = [...rareParameters.map(({ key }) => key), ...customFields.map(({ key }) => `own.${key}`)];
    if (keys.some((key) => errors.byField.has(key))) areRareSettingsShown = true;
  });

  // Validate the form as the user types. A response to an older input is ignored.
  $effect(() => {
    const checkedInput = input;
    let isCurrent = true;
    deployError = null;
    const timer = setTimeout(() => (isCheckSlow = true), slowCheckMs);
    const endCheck = () => {
      clearTimeout(timer);
      if (isCurrent) isCheckSlow = false;
    };
    // The questions about privileges and about a layer come with the deploy, and must not make the form invalid.
    shell.client
      .call('lab.check', { ...checkedInput, beforeConsent: true })
      .finally(endCheck)
      .then(
        (request) => {
          if (!isCurrent) return;
          validRequest = request;
          if (checkedInput.memoryMiB === undefined) defaultMemoryMiB = request.memoryMiB;
          validationError = null;
        },
        (thrown: unknown) => {
          if (!isCurrent) return;
          validRequest = null;
          validationError = toWireError(thrown);
        },
      );
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  });

  /** Changes the zones, and empties the number of nodes, which then follows from them. */
  function setZones(text: string): void {
    form.zones = text;
    form.nodes = '';
  }

  function focusFirstError(): void {
    const field = formElement?.querySelector<HTMLElement>('[aria-invalid="true"]');
    field?.focus();
    field?.closest('.field')?.scrollIntoView({ block: 'nearest' });
  }

  async function deploy(request = input): Promise<void> {
    isDeploying = true;
    deployError = null;
    try {
      const lab = await tasks.deploy(request);
      shell.lastDialogDeploy = { lab, recipe, request: toDraftRequest(form, followUps) };
      onClose();
    } catch (thrown) {
      const failure = toWireError(thrown);
      deployError = failure.code === 'cancelled' ? null : failure;
      isDeploying = false;
    }
  }
</script>

{#snippet setting(parameter: Parameter)}
  <ParameterField
    {parameter}
    value={form.settings[parameter.key]}
    {...getFieldError(parameter.key)}
    grants={possiblePrivileges.filter(({ with: settingKey }) => settingKey === parameter.key).map(({ text }) => text)}
    onValue={(value) => (form.settings[parameter.key] = value)}
  />
{/snippet}

<Dialog
  open
  title={words.options.title(recipe.title)}
  {...lead === undefined ? {} : { lead }}
  width={longTextParameters.length > 0 ? 980 : 560}
  {onClose}
  focus={() => nameField}
>
  <form
    bind:this={formElement}
    id="options"
    class:two-columns={longTextParameters.length > 0}
    novalidate
    onsubmit={(event) => {
      event.preventDefault();
      if (isValid && !isDeploying) void deploy();
    }}
  >
    <div class="column">
      <p class="sub">{[recipe.purpose, recipe.summary].filter(Boolean).join(' ')}</p>
      {#if recipe.recreated !== undefined}<p class="sub"><RichText text={recipe.recreated} /></p>{/if}
      <GivenConsent recipe={recipe.kind} />
      {#if followUps.length > 0}
        <div class="sub">
          {words.options.afterDeploy}
          <ol>
            {#each followUps as followUp, index (index)}
              {@const { do: actionId, on: node, with: settings } = followUp}
              {@const title = listLabFileActions(recipe).find(({ id }) => id === actionId)?.title ?? actionId}
              <li>{words.options.followUp(title, node, settings)}</li>
            {/each}
          </ol>
        </div>
      {/if}
      <Field
        title={words.options.name}
        help={words.options.nameHelp}
        onUse={(name) => (form.name = name)}
        {...getFieldError('name')}
      >
        {#snippet control({ id, describedBy, invalid })}
          <input
            {id}
            bind:this={nameField}
            class="name"
            bind:value={form.name}
            placeholder={validRequest?.name ?? ''}
            maxlength="64"
            autocomplete="off"
            spellcheck="false"
            aria-describedby={describedBy}
            aria-invalid={invalid}
          />
        {/snippet}
      </Field>
      <EngineTargetFields bind:targetName={form.engineTarget} bind:usesVms={form.vm} {getFieldError} />
      <SecretFields
        names={secretNames}
        bind:values={typedSecrets}
        isMultiline={(name) => isMultilineSecret(formInput, name)}
      />
      <ParameterField
        parameter={nodesParameter}
        value={form.nodes}
        {...getFieldError('nodes')}
        onValue={(value) => (form.nodes = String(value))}
      />
      <ParameterField
        parameter={zonesParameter}
        value={form.zones}
        {...getFieldError('zones')}
        onValue={(value) => setZones(String(value))}
      />
      <ParameterField
        parameter={memoryParameter}
        value={form.memoryMiB}
        {...getFieldError('memoryMiB')}
        onValue={(value) => (form.memoryMiB = String(value))}
      />
      {#each commonParameters as parameter (parameter.key)}{@render setting(parameter)}{/each}
      <details bind:open={areRareSettingsShown}>
        <summary>{words.options.advanced(rareParameters.length + customFields.length)}</summary>
        <div class="column rare">
          {#each customFields as parameter (parameter.key)}
            <ParameterField
              {parameter}
              minRows={2}
              value={form.customisation[parameter.key]}
              {...getFieldError(`own.${parameter.key}`)}
              onValue={(value) => (form.customisation[parameter.key] = String(value))}
            />
          {/each}
          {#each rareParameters as parameter (parameter.key)}{@render setting(parameter)}{/each}
        </div>
      </details>
      {#if privileges.length > 0}
        <details>
          <summary>{words.options.privileges}</summary>
          <ul>
            {#each privileges as { text } (text)}<li>{text}</li>{/each}
          </ul>
        </details>
      {/if}
    </div>
    {#if longTextParameters.length > 0}
      <div class="column">
        {#each longTextParameters as parameter (parameter.key)}{@render setting(parameter)}{/each}
      </div>
    {/if}
  </form>
  {#snippet actions()}
    <!-- The errors are beside the buttons, because the form can be longer than the dialog. -->
    {#each errors.generalErrors as formError (formError.message)}
      <div class="refusal"><Notice kind="danger" urgent title={formError.message} text={formError.fix ?? ''} /></div>
    {/each}
    {#if errors.byField.size > 0}
      <span class="grow">
        <Button kind="danger" onclick={focusFirstError}>{words.options.showErrors(errors.byField.size)}</Button>
      </span>
    {/if}
    {#if isCheckSlow}<span class="checking dim grow" role="status">
        <Mark kind="run" />{words.options.checking}
      </span>{/if}
    <Button onclick={onClose}>{words.common.cancel}</Button>
    <Button
      disabled={isDeploying || !isValid}
      title={words.home.stepByStepTooltip(recipe.title)}
      onclick={() => void deploy({ ...input, settings: { ...input.settings, form: false } })}
    >
      {words.home.stepByStep}
    </Button>
    <Button kind="primary" type="submit" form="options" busy={isDeploying} disabled={!isValid}>
      {validRequest === null ? words.home.deployButton : words.options.deployNamedLab(validRequest.name)}
    </Button>
  {/snippet}
</Dialog>

<style>
  form,
  .column {
    display: grid;
    gap: 10px;
    min-width: 0;
  }
  .column {
    align-content: start;
  }
  .rare {
    padding-top: 10px;
  }
  .two-columns {
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    column-gap: 32px;
  }
  .refusal {
    width: 100%;
  }
  .checking {
    display: flex;
    align-items: center;
    gap: 8px;
  }
  .name {
    width: 100%;
  }
  summary {
    color: var(--ink-2);
    cursor: pointer;
  }
  ul,
  ol {
    display: grid;
    gap: 4px;
    margin: 4px 0 0 16px;
    list-style: disc;
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
  }
  ol {
    list-style: decimal;
  }
</style>
