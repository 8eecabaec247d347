<script lang="ts">
  import type { EngineTargetInfo } from '../../shared/model/engine.ts';
  import { offersBothKinds, type Parameter } from '../../shared/model/request.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import ParameterField from '../parts/parameter-field.svelte';

  /**
   * The fields of the deploy dialog that choose the engine target, and on an Incus cluster between containers and
   * virtual machines.
   */
  interface Props {
    /** The engine target on which the lab runs; empty for the default. */
    on: string;
    vm: boolean;
    errorAt: (field: string) => { error: string | undefined; fix: string | undefined };
  }
  let { on = $bindable(), vm = $bindable(), errorAt }: Props = $props();
  const shell = getShell();

  /** The engine targets on which labs can run. The field is only shown if there is a choice. */
  let targets = $state.raw<readonly EngineTargetInfo[]>([]);
  /**
   * Whether to query the health of the engines. That can take seconds, so it is only done once the user has chosen one.
   */
  const shouldCheckHealth = $derived(on !== '');
  let isChecking = $state(false);
  $effect(() => {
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
   * The help text under the field, for an engine that is ready. Why an engine is not ready is shown as the field's
   * error instead.
   */
  const help = $derived.by(() => {
    if (isChecking) return words.options.checkingPlace;
    const health = targets.find(({ name }) => name === on)?.health;
    if (health?.state !== 'ready') return '';
    const notes = (health.notes ?? []).map(({ message, fix }) => (fix === '' ? message : `${message} \`${fix}\``));
    return notes.length === 0 ? health.message : notes.join(' ');
  });
  const targetParameter = $derived<Parameter>({
    key: 'on',
    type: 'choice',
    title: words.options.on,
    help,
    default: targets.find(({ isDefault }) => isDefault)?.name ?? '',
    choices: [
      ...targets.map(({ name, title }) => ({ value: name, title })),
      // A lab file can name an engine that this machine does not have. Validation reports that.
      ...(on === '' || targets.some(({ name }) => name === on) ? [] : [{ value: on, title: on }]),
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

{#if targets.length > 1 || on !== ''}
  <ParameterField
    parameter={targetParameter}
    value={on === '' ? undefined : on}
    {...errorAt('on')}
    onValue={(value) => (on = String(value))}
  />
{/if}
{#if offersBothKinds(on)}
  <ParameterField parameter={vmParameter} value={vm} {...errorAt('vm')} onValue={(value) => (vm = value === true)} />
{/if}
