<script lang="ts">
  import { toWireError, type WireError } from '../../../shared/errors.ts';
  import { largestFile } from '../../../shared/model/checked-file.ts';
  import { maxSeed, type ExperimentSource } from '../../../shared/model/experiment.ts';
  import { shellLine } from '../../../shared/text/shell-line.ts';
  import { toBase64 } from '../../lib/base64.ts';
  import { chooseFile } from '../../lib/chosen-file.ts';
  import { latestAnswer } from '../../lib/latest-answer.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Choice from '../../parts/choice.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Failure from '../../parts/failure.svelte';
  import TypedCommand from '../../parts/typed-command.svelte';
  import Problems from '../../walkthrough/problems.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import type { ExperimentTasks } from './experiment-tasks.svelte.ts';

  interface Props {
    experiments: ExperimentTasks;
  }
  let { experiments }: Props = $props();

  const { name: lab, client } = getLab();
  const words = labWords.experiment.start;
  /** Short, so that it is easy to pass on. */
  const newSeed = () => Math.floor(Math.random() * 100_000);

  const shipped = latestAnswer(() => client.call('experiment.list', { lab }));
  let picked = $state.raw<{ readonly shipped: string } | 'seed' | 'file' | null>(null);
  let seed = $state<number | null>(newSeed());
  let file = $state.raw<{ readonly content: string; readonly fileName: string } | null>(null);
  /** The source that the user has allowed to erase data, so that another one begins without. */
  let forced = $state.raw<ExperimentSource | null>(null);
  let isStarting = $state(false);
  let refusal = $state.raw<WireError | null>(null);
  let safe = $state<HTMLButtonElement | null>(null);

  const chosen = $derived.by(() => {
    if (picked !== null || shipped.value === null) return picked;
    const [first] = shipped.value;
    return first === undefined ? 'seed' : { shipped: first.name };
  });
  const source = $derived.by((): ExperimentSource | null => {
    if (chosen !== 'seed') return chosen === 'file' ? file : chosen;
    return seed !== null && Number.isInteger(seed) && seed >= 0 && seed <= maxSeed ? { seed } : null;
  });
  const preview = latestAnswer(() => (source === null ? null : client.call('experiment.preview', { lab, source })));
  const force = $derived(source !== null && forced === source);
  const canStart = $derived(preview.value?.problems.length === 0 && experiments.obstacle === null);
  const error = $derived(refusal ?? preview.error ?? shipped.error);

  function commandOf(of: ExperimentSource): string {
    const which = 'seed' in of ? ['--seed', String(of.seed)] : ['shipped' in of ? of.shipped : `./${of.fileName}`];
    return shellLine(['quorate', 'experiment', lab, ...which, ...(force ? ['--force'] : [])]);
  }

  function pick(next: typeof picked): void {
    picked = next;
    refusal = null;
  }

  async function attempt(work: () => Promise<void>): Promise<void> {
    refusal = null;
    await work().catch((thrown: unknown) => (refusal = toWireError(thrown)));
  }

  async function readFile(): Promise<void> {
    const next = (await chooseFile('application/yaml', ['.yaml', '.yml', '.json'], false))?.file;
    if (next === undefined) return;
    file = null;
    if (next.size > largestFile) throw new Error(pageWords.home.fileTooLarge(largestFile / 1024));
    file = { content: toBase64(new Uint8Array(await next.arrayBuffer())), fileName: next.name };
  }

  async function start(): Promise<void> {
    if (source === null || isStarting) return;
    const asked = { source, force };
    isStarting = true;
    await attempt(() => experiments.start(asked));
    isStarting = false;
  }
</script>

<Dialog open title={words.title(lab)} lead={words.lead} width={800} onClose={experiments.close} focus={() => safe}>
  <div class="columns">
    <div role="radiogroup" aria-label={words.source}>
      {#each shipped.value ?? [] as { name, title } (name)}
        <Choice
          group="experiment"
          {title}
          checked={typeof chosen === 'object' && chosen?.shipped === name}
          onChoose={() => pick({ shipped: name })}
        />
      {/each}
      <Choice group="experiment" title={words.seed} checked={chosen === 'seed'} onChoose={() => pick('seed')}>
        <div class="row">
          <input type="number" min="0" max={maxSeed} aria-label={words.seedField} bind:value={seed} />
          <Button small onclick={() => (seed = newSeed())}>{words.draw}</Button>
        </div>
      </Choice>
      <Choice
        group="experiment"
        title={words.file}
        note={file?.fileName ?? ''}
        checked={chosen === 'file'}
        onChoose={() => pick('file')}
      >
        <Button small onclick={() => void attempt(readFile)}>{words.choose}</Button>
      </Choice>
    </div>
    <section class="preview" aria-label={words.steps}>
      {#if preview.value !== null && source !== null}
        {@const { description, steps, waits, problems, mayErase } = preview.value}
        {#if problems.length > 0}
          <Problems title={words.mistakes(problems.length)} {problems} />
        {:else}
          {#if description !== ''}<p class="about">{description}</p>{/if}
          <h3>{words.steps} <span class="dim t12">{words.lasts(waits)}</span></h3>
          <!-- It can be focused, so that the keyboard can scroll a long schedule. -->
          <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
          <ol class="t12" tabindex="0" aria-label={words.steps}>
            {#each steps as step, index (index)}<li>{step}</li>{/each}
          </ol>
          {#if mayErase}
            <label>
              <input type="checkbox" checked={force} onchange={() => (forced = force ? null : source)} />
              <span>{words.force}<small class="sub t12">{words.forceNote}</small></span>
            </label>
          {/if}
          <TypedCommand lines={[commandOf(source)]} />
        {/if}
      {:else if chosen === 'seed' && source === null}
        <Failure error={{ message: words.badSeed(maxSeed) }} />
      {:else if error === null}
        <p class="dim">{chosen === 'file' && file === null ? words.noFile : words.loading}</p>
      {/if}
      {#if error !== null}<Failure {error} />
      {:else if experiments.obstacle !== null && !isStarting}<p class="sub">{experiments.obstacle}.</p>{/if}
    </section>
  </div>
  {#snippet actions()}
    <Button bind:element={safe} onclick={experiments.close}>{pageWords.common.cancel}</Button>
    <Button kind="danger-primary" disabled={!canStart} busy={isStarting} onclick={() => void start()}>{words.go}</Button
    >
  {/snippet}
</Dialog>

<style>
  /* A fixed height, so that the choices stay under the pointer when the schedule changes. */
  .columns {
    display: grid;
    grid-template: min(400px, 100vh - 260px) / 260px minmax(0, 1fr);
    gap: 16px;
  }
  .columns > * {
    overflow-y: auto;
    scrollbar-width: thin;
  }
  .preview {
    display: flex;
    flex-direction: column;
    gap: 8px;
    padding: 6px 0 0 16px;
    border-left: 1px solid var(--line);
  }
  .about {
    overflow-wrap: anywhere;
  }
  h3 {
    display: flex;
    justify-content: space-between;
    align-items: baseline;
  }
  ol {
    min-height: 60px;
    overflow-y: auto;
    scrollbar-width: thin;
    outline-offset: -2px;
    padding-left: 28px;
    list-style: decimal;
    line-height: 20px;
    overflow-wrap: anywhere;
  }
  li::marker {
    color: var(--ink-3);
  }
  input[type='number'] {
    width: 112px;
    height: 24px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  label {
    display: flex;
    gap: 8px;
    cursor: pointer;
  }
  label input {
    flex: none;
    width: 16px;
    height: 16px;
    margin: 2px 0 0;
    accent-color: var(--accent);
  }
  small {
    display: block;
  }
</style>
