<script lang="ts">
  import { untrack } from 'svelte';
  import { maxUserFileBytes } from '../../../shared/model/checked-file.ts';
  import { maxSeed, type ExperimentSource, type FirstFault } from '../../../shared/model/experiment.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import { forecastLinkFaults } from '../../../shared/verdict/link-forecast.ts';
  import { toBase64 } from '../../lib/base64.ts';
  import { chooseFile } from '../../lib/chosen-file.ts';
  import { trackLatestResponse } from '../../lib/latest-response.svelte.ts';
  import { InlineFailure } from '../../lib/inline-failure.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Choice from '../../parts/choice.svelte';
  import Failure from '../../parts/failure.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import Problems from '../../walkthrough/problems.svelte';
  import { describeExistingOutage, forecastNodeLoss } from '../breaking/forecast.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import ApplicationFields from './application-fields.svelte';
  import { formatRunArguments, parseApplicationForm } from './application-form.ts';
  import TestFrame from './test-frame.svelte';
  import type { TestPreset, TestState } from './test-state.svelte.ts';

  /**
   * The form for starting an experiment. The user picks a shipped experiment, a random one from a seed, or a file. Once
   * that choice is complete, it becomes the `source`, for which the backend returns a preview with the plan and a
   * forecast.
   */
  interface Props {
    view: LabView;
    /** The choices with which the form was opened. */
    preset: TestPreset;
    tests: TestState;
  }
  let { view, preset, tests }: Props = $props();

  const { name: lab, client } = getLab();
  const commonWords = labWords.test;
  const words = commonWords.experiment;
  /** Generates a random seed that is short enough to pass on easily. */
  const generateSeed = () => Math.floor(Math.random() * 100_000);
  /** The shipped experiment that is listed first, because it best shows which writes are lost. */
  const defaultExperiment = 'split-brain';

  const shippedList = trackLatestResponse(() => client.call('experiment.list', { lab }));
  const fileFailure = new InlineFailure();
  let userPick = $state.raw<{ readonly shipped: string } | 'seed' | 'file' | null>(
    untrack(() => (preset.seed === undefined ? null : 'seed')),
  );
  let seed = $state<number | null>(untrack(() => preset.seed ?? generateSeed()));
  let file = $state.raw<{ readonly content: string; readonly fileName: string } | null>(null);
  /** The source for which the user has allowed erasing data. Choosing another source resets that permission. */
  let forcedSource = $state.raw<ExperimentSource | null>(null);

  const shippedExperiments = $derived(
    shippedList.value?.toSorted(
      (a, b) => Number(b.name === defaultExperiment) - Number(a.name === defaultExperiment),
    ) ?? [],
  );
  /**
   * The selected option: the user's pick, or else the experiment that is preset or listed first. A preset one that is
   * not shipped came from a file. Null while the list is loading.
   */
  const selectedOption = $derived.by(() => {
    if (userPick !== null || shippedList.value === null) return userPick;
    const { experiment } = preset;
    if (experiment !== undefined) {
      const isShipped = shippedExperiments.some(
        ({ name, title }) => name === experiment.name && title === experiment.title,
      );
      return isShipped ? { shipped: experiment.name } : 'file';
    }
    const [first] = shippedExperiments;
    return first === undefined ? 'seed' : { shipped: first.name };
  });
  /** The experiment to run. Null while no file is chosen, or the seed is invalid. */
  const source = $derived.by((): ExperimentSource | null => {
    if (selectedOption === 'file') return file;
    if (selectedOption !== 'seed') return selectedOption;
    return seed !== null && Number.isInteger(seed) && seed >= 0 && seed <= maxSeed ? { seed } : null;
  });
  const hasApplication = $derived(tests.applicationForm.isEnabled);
  const { request: application, errors: applicationErrors } = $derived(parseApplicationForm(tests.applicationForm));
  /** The preview only needs to know that there is a client node, which the steps may name. */
  const anyApplication = { image: '', command: [] };
  const preview = trackLatestResponse(() =>
    source === null
      ? null
      : client.call('experiment.preview', { lab, source, ...(hasApplication && { application: anyApplication }) }),
  );
  const force = $derived(source !== null && forcedSource === source);
  const error = $derived((selectedOption === 'file' ? fileFailure.error : null) ?? preview.error ?? shippedList.error);
  /** The arguments of the equivalent `quorate` command. Null until a preview without validation errors has arrived. */
  const command = $derived.by(() => {
    if (source === null || preview.value?.problems.length !== 0) return null;
    const experimentArguments = [...formatSourceArguments(source), ...(force ? ['--force'] : [])];
    if (!hasApplication) return ['experiment', lab, ...experimentArguments];
    const duringArguments = 'seed' in source ? experimentArguments : ['--during', ...experimentArguments];
    return application === null ? null : formatRunArguments(lab, application, duringArguments);
  });

  const existingOutage = $derived(describeExistingOutage(view));

  function formatSourceArguments(experiment: ExperimentSource): readonly string[] {
    if ('seed' in experiment) return ['--seed', String(experiment.seed)];
    return ['shipped' in experiment ? experiment.shipped : `./${experiment.fileName}`];
  }

  /** Predicts the effect of the experiment's first fault, which either takes nodes away (`lost`) or breaks links. */
  function describeForecast(fault: FirstFault): string {
    const sentences =
      'lost' in fault ? forecastNodeLoss(view, fault.lost) : forecastLinkFaults(view, fault.links, fault.how);
    return (sentences.length === 0 ? [labWords.break.noDatabaseAffected] : sentences)
      .map((sentence) => `${sentence}.`)
      .join(' ');
  }

  async function readFile(): Promise<void> {
    const chosenFile = (await chooseFile('application/yaml', ['.yaml', '.yml', '.json'], /* needsHandle */ false))
      ?.file;
    if (chosenFile === undefined) return;
    file = null;
    if (chosenFile.size > maxUserFileBytes) throw new Error(pageWords.home.fileTooLarge(maxUserFileBytes / 1024));
    file = { content: toBase64(new Uint8Array(await chosenFile.arrayBuffer())), fileName: chosenFile.name };
  }

  async function start(): Promise<void> {
    if (source === null) return;
    const input = { lab, source, force, ...(hasApplication && application !== null && { application }) };
    await tests.showRunOnceStarted('experiment', client.call('lab.experiment', input));
  }
</script>

<TestFrame {tests} onStart={start} commandArgs={command} planError={error} startLabel={words.startButton}>
  {#snippet choices()}
    <div role="radiogroup" aria-label={words.scheduleHeading}>
      <h3>{words.scheduleHeading}</h3>
      {#each shippedExperiments as { name, title } (name)}
        <Choice
          group="experiment"
          {title}
          checked={typeof selectedOption === 'object' && selectedOption?.shipped === name}
          onChoose={() => (userPick = { shipped: name })}
        />
      {/each}
      <Choice
        group="experiment"
        title={words.randomOption}
        checked={selectedOption === 'seed'}
        onChoose={() => (userPick = 'seed')}
      >
        <div class="row">
          <input type="number" min="0" max={maxSeed} aria-label={words.seedField} bind:value={seed} />
          <Button small onclick={() => (seed = generateSeed())}>{words.newSeed}</Button>
        </div>
      </Choice>
      <Choice
        group="experiment"
        title={words.fileOption}
        note={file?.fileName ?? ''}
        checked={selectedOption === 'file'}
        onChoose={() => (userPick = 'file')}
      >
        <Button small onclick={() => void fileFailure.attempt(readFile())}>{words.chooseFile}</Button>
      </Choice>
    </div>
  {/snippet}
  <ApplicationFields
    bind:form={tests.applicationForm}
    errors={applicationErrors}
    isRepeat={preset.application !== undefined && preset.application !== 'typed'}
  />
  {#if preview.value !== null && source !== null}
    {@const { title, description, steps, waits: totalWaitMs, problems, mayErase, firstFault } = preview.value}
    {#if problems.length > 0}
      <Problems title={words.problemsTitle(problems.length)} {problems} />
    {:else}
      <div>
        <h2>{title}</h2>
        <p class="sub">{description} {words.minimumDuration(totalWaitMs)}</p>
      </div>
      <dl>
        {#if existingOutage !== null}
          <dt>{commonWords.forecast}</dt>
          <dd><Unbroken text={existingOutage} /></dd>
        {:else if firstFault !== null}
          <dt>{commonWords.forecast}</dt>
          <dd><b>{words.firstFaultLabel(firstFault.title)}</b> <Unbroken text={describeForecast(firstFault)} /></dd>
        {/if}
        <dt>{commonWords.dataHeading}</dt>
        <dd>
          {#if !force}<p>{hasApplication ? commonWords.application.dataNote : words.dataNote}</p>{/if}
          {#if mayErase}
            <label>
              <input type="checkbox" checked={force} onchange={() => (forcedSource = force ? null : source)} />
              <span>{words.forceCheckbox}. <span class="sub">{words.forceNote}</span></span>
            </label>
          {/if}
        </dd>
        <dt>{commonWords.afterwardsHeading}</dt>
        <dd>{words.afterwardsNote}</dd>
        <dt>{commonWords.plan}</dt>
        <dd>
          <ol>
            {#each steps as step, index (index)}<li>{step}</li>{/each}
          </ol>
        </dd>
      </dl>
    {/if}
  {:else if selectedOption === 'seed' && source === null}
    <Failure error={{ message: words.badSeed(maxSeed) }} />
  {:else if error === null}
    <p class="dim">{selectedOption === 'file' && file === null ? words.noFile : commonWords.loading}</p>
  {/if}
</TestFrame>

<style>
  input[type='number'] {
    width: 112px;
    height: 24px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
  }
</style>
