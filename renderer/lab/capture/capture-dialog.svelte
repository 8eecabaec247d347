<script lang="ts">
  import { onDestroy, untrack } from 'svelte';
  import { toWireError, type WireError } from '../../../shared/errors.ts';
  import { captureLimits, type CaptureRequest } from '../../../shared/model/capture.ts';
  import { buildCaptureArgv } from '../../../shared/text/capture-text.ts';
  import { formatShellLine } from '../../../shared/text/shell-line.ts';
  import Button from '../../parts/button.svelte';
  import CommandLine from '../../parts/command-line.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Field from '../../parts/field.svelte';
  import Mark from '../../parts/mark.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { getCapture } from './capture-state.svelte.ts';
  import { captureWords } from './words.ts';

  /**
   * The dialog that starts a packet capture. The user chooses the nodes, the network, a tcpdump filter and a duration,
   * and sees the equivalent command line.
   */
  interface Props {
    preset: CaptureRequest;
  }
  let { preset }: Props = $props();

  const words = captureWords.form;
  const lab = getLab();
  const captures = getCapture();
  const id = $props.id();
  const allNodeNames = $derived(
    [...(lab.liveView?.nodes ?? []), ...(lab.liveView?.clients ?? [])].map(({ name }) => name),
  );
  const initial = untrack(() => ({ ...preset, nodes: preset.nodes.length > 0 ? preset.nodes : allNodeNames }));

  let selectedNodes = $state([...initial.nodes]);
  let isOnlyBetweenNodes = $state(initial.link === true);
  let network = $state(initial.network ?? null);
  let filter = $state(initial.filter ?? '');
  /** The requested duration if the list offers it, and otherwise the default. */
  let seconds = $state(
    words.durations.find(([offeredSeconds]) => offeredSeconds === initial.seconds)?.[0] ??
      captureLimits.seconds.default,
  );
  let isStarting = $state(false);
  let error = $state.raw<WireError | null>(null);
  let filterField = $state<HTMLElement | null>(null);
  const closeAborter = new AbortController();
  onDestroy(() => closeAborter.abort());

  const orderedNodes = $derived(allNodeNames.filter((name) => selectedNodes.includes(name)));
  const request = $derived<CaptureRequest>({
    // An empty list means all nodes. One or two nodes are always named, even if the lab has no others.
    nodes: orderedNodes.length === allNodeNames.length && orderedNodes.length > 2 ? [] : orderedNodes,
    ...(isOnlyBetweenNodes && orderedNodes.length > 1 ? { link: isOnlyBetweenNodes } : {}),
    ...(network === null ? {} : { network }),
    ...(filter.trim() === '' ? {} : { filter: filter.trim() }),
    seconds,
  });
  const previousPacketCount = $derived(captures.capture?.packets ?? 0);
  const close = () => (captures.dialogPreset = null);

  async function start(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (isStarting || orderedNodes.length === 0) return;
    [isStarting, error] = [true, null];
    try {
      await lab.client.call('capture.start', { lab: lab.name, ...request }, closeAborter.signal);
      close();
    } catch (thrown) {
      error = toWireError(thrown);
      if (error.field === 'filter') filterField?.focus();
    }
    isStarting = false;
  }
</script>

<Dialog open title={words.title} width={560} onClose={close} focus={() => filterField}>
  <form {id} onsubmit={start}>
    <Field title={words.nodes} error={orderedNodes.length === 0 ? words.noNodeSelected : undefined}>
      {#snippet control({ describedBy })}
        <div class="nodes" role="group" aria-label={words.nodes} aria-describedby={describedBy}>
          {#each allNodeNames as name (name)}
            <label><input type="checkbox" value={name} bind:group={selectedNodes} />{name}</label>
          {/each}
        </div>
        <label>
          <input
            type="checkbox"
            disabled={orderedNodes.length < 2}
            bind:checked={isOnlyBetweenNodes}
          />{words.onlyBetweenNodes}
        </label>
      {/snippet}
    </Field>
    <Field title={words.network}>
      {#snippet control(field)}
        <select id={field.id} bind:value={network}>
          <option value={null}>{words.allNetworks}</option>
          {#each lab.liveView?.networks ?? [] as { role, title } (role)}<option value={role}>{title}</option>{/each}
        </select>
      {/snippet}
    </Field>
    <Field title={words.filter} help={words.filterHelp} error={error?.field === 'filter' ? error.message : undefined}>
      {#snippet control(field)}
        <input
          id={field.id}
          class="mono filter"
          autocomplete="off"
          spellcheck="false"
          aria-describedby={field.describedBy}
          aria-invalid={field.invalid}
          bind:this={filterField}
          bind:value={filter}
          oninput={() => (error = null)}
        />
      {/snippet}
    </Field>
    <Field title={words.duration} help={words.limits}>
      {#snippet control(field)}
        <select id={field.id} aria-describedby={field.describedBy} bind:value={seconds}>
          {#each words.durations as [value, title] (value)}<option {value}>{title}</option>{/each}
        </select>
      {/snippet}
    </Field>
    {#if orderedNodes.length > 0}<CommandLine command={formatShellLine(buildCaptureArgv(lab.name, request))} />{/if}
    <div role="status">
      {#if isStarting}
        <p class="row sub"><Mark kind="run" size={14} /><span class="cut">{captures.startProgress}</span></p>
      {:else if error !== null && error.field !== 'filter'}
        <p class="c-danger"><RichText isAdvice text={[error.message, error.fix ?? ''].join(' ').trim()} /></p>
        {#if error.detail}<pre class="listing">{error.detail}</pre>{/if}
      {:else if previousPacketCount > 0}<p class="sub">{words.replacesPreviousCapture}</p>{/if}
    </div>
  </form>
  {#snippet actions()}
    <Button onclick={close}>{words.cancel}</Button>
    <Button kind="primary" type="submit" form={id} busy={isStarting} disabled={orderedNodes.length === 0}>
      {words.start}
    </Button>
  {/snippet}
</Dialog>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
  }
  .nodes {
    display: flex;
    flex-wrap: wrap;
    column-gap: 16px;
  }
  label {
    display: flex;
    align-items: baseline;
    gap: 6px;
    line-height: 28px;
  }
  label input {
    align-self: flex-start;
  }
  .filter {
    width: 100%;
  }
  .listing {
    max-height: 96px;
    margin-top: 8px;
  }
</style>
