<script lang="ts">
  import { untrack } from 'svelte';
  import type { CallInput } from '../../../shared/rpc/rpc.ts';
  import { trackLatestResponse } from '../../lib/latest-response.svelte.ts';
  import Failure from '../../parts/failure.svelte';
  import TypedCommand from '../../parts/typed-command.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';

  /**
   * A preview of a link fault or partition in its form: the equivalent `quorate` command and the engine's commands, or
   * why the backend would refuse it.
   */
  interface Props {
    /** The same change as a `quorate` command. */
    command: string;
    input: CallInput<'links.preview'>;
    /** The error message of the change itself, so that the preview does not repeat it. */
    submitErrorMessage: string | undefined;
  }
  let { command, input, submitErrorMessage }: Props = $props();

  const lab = getLab();
  const words = labWords.links;
  /**
   * Everything the preview depends on, as a string, so that a new view of the lab triggers a request only if the
   * response can differ.
   */
  const requestKey = $derived(
    JSON.stringify([input, lab.faults.allFaults.map(({ key }) => key), lab.liveView?.nodes.map(({ state }) => state)]),
  );
  // `requestKey` is never empty. It is read here only so that the request depends on it, and on nothing else.
  const preview = trackLatestResponse(() =>
    requestKey === '' ? null : untrack(() => lab.client.call('links.preview', input)),
  );
  const engineCommands = $derived(preview.value?.lines);
</script>

<TypedCommand lines={[command]} />
{#if preview.error === null}
  <details class="t12">
    <summary class="sub">{words.engineCommands}</summary>
    {#if engineCommands === undefined}<p class="dim">{words.loadingPreview}</p>
    {:else if engineCommands.length === 0}<p class="dim">{words.noChange}</p>
    {:else}<TypedCommand lines={engineCommands} />{/if}
  </details>
  {#if preview.value?.buildsImage}<p class="sub t12">{words.willBuildImage}</p>{/if}
{:else if preview.error.message !== submitErrorMessage}<Failure error={preview.error} />{/if}

<style>
  summary {
    cursor: pointer;
  }
  details[open] summary {
    margin-bottom: 4px;
  }
</style>
