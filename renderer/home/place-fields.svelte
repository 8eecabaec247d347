<script lang="ts">
  import type { PlaceInfo } from '../../shared/model/engine.ts';
  import { offersBothKinds, type Parameter } from '../../shared/model/request.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import ParameterField from '../parts/parameter-field.svelte';

  interface Props {
    /** Where the lab runs; empty for the default. */
    on: string;
    vm: boolean;
    errorAt: (field: string) => { error: string | undefined; fix: string | undefined };
  }
  let { on = $bindable(), vm = $bindable(), errorAt }: Props = $props();
  const shell = getShell();

  /** Where labs can run. Only shown if there is a choice. */
  let places = $state.raw<readonly PlaceInfo[]>([]);
  /** Asking the engines for their state can take seconds, so this waits until one is chosen. */
  const check = $derived(on !== '');
  let isChecking = $state(false);
  $effect(() => {
    isChecking = check;
    // Without an answer there is no choice, and the lab runs on the default engine.
    shell.client
      .call('engine.places', { check })
      .then(
        (found) => (places = found),
        () => undefined,
      )
      .finally(() => (isChecking = false));
  });

  /** Why an engine is not ready is in the error of the field. */
  const help = $derived.by(() => {
    if (isChecking) return words.options.checkingPlace;
    const health = places.find(({ name }) => name === on)?.health;
    if (health?.state !== 'ready') return '';
    const notes = (health.notes ?? []).map(({ message, fix }) => (fix === '' ? message : `${message} \`${fix}\``));
    return notes.length === 0 ? health.message : notes.join(' ');
  });
  const place = $derived<Parameter>({
    key: 'on',
    type: 'choice',
    title: words.options.on,
    help,
    default: places.find(({ isDefault }) => isDefault)?.name ?? '',
    choices: [
      ...places.map(({ name, title }) => ({ value: name, title })),
      // A lab file can name an engine that this machine does not have. The check says so.
      ...(on === '' || places.some(({ name }) => name === on) ? [] : [{ value: on, title: on }]),
    ],
  });
  const kind: Parameter = {
    key: 'vm',
    type: 'boolean',
    title: words.options.vm,
    help: words.options.vmHelp,
    default: false,
  };
</script>

{#if places.length > 1 || on !== ''}
  <ParameterField
    parameter={place}
    value={on === '' ? undefined : on}
    {...errorAt('on')}
    onValue={(value) => (on = String(value))}
  />
{/if}
{#if offersBothKinds(on)}
  <ParameterField parameter={kind} value={vm} {...errorAt('vm')} onValue={(value) => (vm = value === true)} />
{/if}
