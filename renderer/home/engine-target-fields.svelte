<script lang="ts">
  import type { EngineTargetInfo } from '../../shared/model/engine.ts';
  import { offersContainersAndVms, type Parameter } from '../../shared/model/request.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import ParameterField from '../parts/parameter-field.svelte';
  import AddRemoteButton from '../remotes/add-remote-button.svelte';

  /**
   * The fields of the deploy dialog that choose the engine target and, on an Incus cluster, whether the nodes are
   * virtual machines.
   */
  interface Props {
    /** The engine target on which the lab runs; empty for the default. */
    targetName: string;
    usesVms: boolean;
    getFieldError: (field: string) => { error: string | undefined; fix: string | undefined };
  }
  let { targetName = $bindable(), usesVms = $bindable(), getFieldError }: Props = $props();
  const shell = getShell();
  const hasChosenTarget = $derived(targetName !== '');

  /** The engine targets on which labs can run. The field is only shown if there is a choice. */
  let targets = $state.raw<readonly EngineTargetInfo[]>([]);
  /** Querying the health of the engines can take seconds, so it waits until the user has chosen a target. */
  const shouldCheckHealth = $derived(hasChosenTarget);
  let isChecking = $state(false);
  /** The remote that was added last. A new one is not in `targets` yet, so they are requested again. */
  let addedRemote = $state('');
  $effect(() => {
    void addedRemote;
    isChecking = shouldCheckHealth;
    // If the request fails, no choice is offered, and the lab runs on the default engine.
    shell.client
      .call('engine.places', { check: shouldCheckHealth })
      .then(
        (response) => (targets = response),
        () => undefined,
      )
      .finally(() => (isChecking = false));
  });

  /**
   * The help text under the field. It is empty for an engine that is not ready, whose problem is shown as the field's
   * error.
   */
  const help = $derived.by(() => {
    if (isChecking) return words.options.checkingTarget;
    const health = targets.find(({ name }) => name === targetName)?.health;
    if (health?.state !== 'ready') return '';
    const notes = (health.notes ?? []).map(({ message, fix }) => (fix === '' ? message : `${message} \`${fix}\``));
    return notes.length === 0 ? health.message : notes.join(' ');
  });
  const isChosenTargetMissing = $derived(hasChosenTarget && !targets.some(({ name }) => name === targetName));
  const targetParameter = $derived<Parameter>({
    key: 'on',
    type: 'choice',
    title: words.options.engineTarget,
    help,
    default: targets.find(({ isDefault }) => isDefault)?.name ?? '',
    choices: [
      ...targets.map(({ name, title }) => ({ value: name, title })),
      // A lab file can name a target that this machine does not have. It is listed too, and validation reports it.
      ...(isChosenTargetMissing ? [{ value: targetName, title: targetName }] : []),
    ],
  });
  const vmParameter: Parameter = {
    key: 'vm',
    type: 'boolean',
    title: words.options.vm,
    help: words.options.vmHelp,
    default: false,
  };
</script>

{#if targets.length > 1 || hasChosenTarget}
  <ParameterField
    parameter={targetParameter}
    value={hasChosenTarget ? targetName : undefined}
    {...getFieldError('on')}
    onValue={(value) => (targetName = String(value))}
  />
{/if}
<div class="add-remote"><AddRemoteButton onAdded={(target) => (targetName = addedRemote = target)} /></div>
{#if offersContainersAndVms(targetName)}
  <ParameterField
    parameter={vmParameter}
    value={usesVms}
    {...getFieldError('vm')}
    onValue={(value) => (usesVms = value === true)}
  />
{/if}

<style>
  /* Aligned with the controls of the fields. */
  .add-remote {
    margin: -8px 0 8px 136px;
  }
</style>
