<script lang="ts">
  import { tick, untrack } from 'svelte';
  import { toWireError, type WireError } from '../../../shared/errors.ts';
  import { actionTitle, menuTitle } from '../../../shared/text/action-title.ts';
  import { listed } from '../../../shared/text/sentences.ts';
  import { beyondCut } from '../../../shared/verdict/beyond-cut.ts';
  import { promotionForecast } from '../../../shared/verdict/promotion-forecast.ts';
  import { secondPrimaryBy } from '../../../shared/verdict/second-primary.ts';
  import { Remedies } from '../../lib/remedies.ts';
  import { remedyTitle } from '../../lib/remedy-title.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { fieldAmong, filledIn, inTitles, titlesOf } from '../../lib/parameters.ts';
  import Button from '../../parts/button.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Field from '../../parts/field.svelte';
  import Notice from '../../parts/notice.svelte';
  import ParameterField from '../../parts/parameter-field.svelte';
  import RiskyButtons from '../../parts/risky-buttons.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { valuesOf } from './choices.ts';
  import Forecast from './forecast.svelte';
  import type { RequestedAction, ActionTasks } from './action-tasks.svelte.ts';
  import { Caution } from './caution.svelte.ts';

  interface Props {
    asked: RequestedAction;
    tasks: ActionTasks;
  }
  let { asked, tasks }: Props = $props();

  const words = labWords.actions;
  const lab = getLab();
  const shell = getShell();
  const action = untrack(() => asked.action);
  const nodes = $derived(
    lab.live?.nodes
      .filter(({ state, auxiliary }) => state !== 'gone' && auxiliary === undefined)
      .map(({ name }) => name) ?? [],
  );
  let values = $state(
    valuesOf(
      action.parameters,
      untrack(() => asked.settings),
    ),
  );
  let node = $state(untrack(() => asked.node ?? (action.forAll === undefined ? nodes[0] : '') ?? ''));
  let error = $state.raw<WireError | null>(null);
  let busy = $state(false);
  let form = $state<HTMLFormElement | null>(null);
  let safe = $state<HTMLButtonElement | null>(null);

  const wrong = $derived(fieldAmong(error, ['node', ...action.parameters.map(({ key }) => key)]));
  const errorText = $derived(error === null ? '' : inTitles(error.message, titlesOf(action.parameters)));
  const errorAt = (key: string) => (wrong === key ? errorText : undefined);
  const fixAt = (key: string) => (wrong === key ? error?.fix : undefined);
  const isForAll = $derived(action.forAll !== undefined && node === '');
  const isForced = $derived(String(values['force']) === 'true');
  const forecast = $derived.by(() => {
    const [{ promotes }, { live }] = [action, lab];
    if (promotes === undefined || live === null) return null;
    return promotionForecast(live.databases, { node, promotes, settings: values, far: beyondCut(live, node) });
  });
  const ofRecipe = $derived(lab.recipe?.actions ?? []);
  const second = $derived(lab.live && secondPrimaryBy(lab.live, { do: 'action', action: action.id, node }, ofRecipe));
  const split = $derived(forecast?.split ?? second?.caution ?? null);
  const isRisky = $derived(split !== null || action.splits === true);
  /** Force only changes something if the node is compared with another. */
  const parameters = $derived(
    action.parameters.flatMap((one) => {
      if (isForAll && one.key !== 'force') return [];
      if (one.key !== 'force' || forecast === null || asked.settings['force'] !== undefined) return [one];
      if (forecast.compared.length > 0)
        return [{ ...one, help: words.forceOver(node, listed(forecast.compared, 'or')) }];
      return isForced ? [one] : [];
    }),
  );
  /** The forecast has the losses of a promotion whose steps Quorate knows. */
  const usualLoss = $derived(forecast !== null && action.promotes?.ends.length !== 0 ? undefined : action.loses);
  /** A refusal has counted the writes of its own node. */
  const loses = $derived(isForced && asked.refusal !== '' && node === (asked.node ?? node) ? asked.refusal : usualLoss);
  const caution = new Caution(lab, action);
  $effect(() => caution.follow(isForAll ? null : node, filledIn(values, action.parameters)));
  const asksNothing = $derived(action.parameters.length === 0 && action.on === 'lab');

  async function start(): Promise<void> {
    busy = true;
    try {
      await tasks.start(
        action,
        action.on === 'node' && !isForAll ? node : null,
        filledIn(values, isForAll ? parameters : action.parameters),
      );
    } catch (thrown) {
      error = toWireError(thrown);
      await tick();
      form?.querySelector<HTMLElement>('[aria-invalid="true"]')?.focus();
    }
    busy = false;
  }

  const plainGo = $derived(isForAll ? actionTitle(action, words.allNodes) : menuTitle(action, node));
  const go = $derived(isForced ? words.forced(plainGo) : plainGo);

  function answer(chosen: 'yes' | 'no' | 'instead'): void {
    if (chosen === 'yes') return void start();
    const instead = chosen === 'instead' ? second?.safe : null;
    tasks.close();
    if (instead != null) void new Remedies(shell).apply(lab.name, instead);
  }

  function set(key: string, value: string | number | boolean): void {
    values[key] = value;
    if (wrong === key) error = null;
  }
</script>

<Dialog
  open
  title={actionTitle(action, isForAll ? words.allNodes : asked.node === null ? null : node, ' · ')}
  lead={forecast?.lead ?? action.help}
  width={action.parameters.some((one) => one.type === 'text' && one.lines) ? 640 : second === null ? 520 : 640}
  onClose={() => tasks.close()}
  focus={() =>
    isRisky || (asksNothing && action.loses !== undefined)
      ? safe
      : (form?.querySelector<HTMLElement>('input, select, textarea') ?? null)}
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
    {#if split !== null}<Notice kind="danger" title={words.split} text={split} />{/if}
    {#if forecast !== null}<Forecast {forecast} also={action.promotes?.also} />{/if}
    {#if action.on === 'node'}
      <Field
        title={words.node}
        help={(isForAll ? action.forAll : action.whichNode) ?? ''}
        error={errorAt('node')}
        fix={fixAt('node')}
      >
        {#snippet control({ id, describedBy, invalid })}
          <select {id} class="all" bind:value={node} aria-describedby={describedBy} aria-invalid={invalid}>
            {#if action.forAll !== undefined}<option value="">{words.allNodes}</option>{/if}
            {#each nodes as name (name)}<option value={name}>{name}</option>{/each}
          </select>
        {/snippet}
      </Field>
    {/if}
    {#each parameters as parameter (parameter.key)}
      <ParameterField
        {parameter}
        value={values[parameter.key]}
        error={errorAt(parameter.key)}
        fix={fixAt(parameter.key)}
        suggestion={wrong === parameter.key ? error?.suggestion : undefined}
        onValue={(value) => set(parameter.key, value)}
      />
    {/each}
    {#if caution.text !== null}<Notice kind="warn" title={words.caution} text={caution.text} />{/if}
    {#if loses !== undefined}<Notice kind={isForced ? 'danger' : 'warn'} title={words.loses} text={loses} />{/if}
    {#if error !== null && wrong === null}
      <Notice kind="danger" urgent title={words.notStarted} text="{errorText} {error.fix ?? ''}" />
    {/if}
  </form>
  {#snippet actions()}
    {#if isRisky}
      <RiskyButtons
        bind:cancel={safe}
        go={split === null ? go : words.anyway(go)}
        keep={words.cancel}
        instead={second?.safe == null ? null : remedyTitle(second.safe, ofRecipe)}
        {busy}
        onAnswer={answer}
      />
    {:else}
      <Button bind:element={safe} onclick={() => tasks.close()}>{words.cancel}</Button>
      <Button kind={loses === undefined && !isForced ? 'primary' : 'danger-primary'} type="submit" form="action" {busy}>
        {go}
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
