<script lang="ts">
  import FlaskConical from '@lucide/svelte/icons/flask-conical';
  import ShieldCheck from '@lucide/svelte/icons/shield-check';
  import Timer from '@lucide/svelte/icons/timer';
  import type { LabView } from '../../../shared/model/lab.ts';
  import Dialog from '../../parts/dialog.svelte';
  import Icon from '../../parts/icon.svelte';
  import type { DrillTasks } from '../drill/drill-tasks.svelte.ts';
  import { labWords } from '../words.ts';
  import DrillForm from './drill-form.svelte';
  import ExperimentForm from './experiment-form.svelte';
  import ProofForm from './proof-form.svelte';
  import { testKinds, type TestPreset, type TestState } from './test-state.svelte.ts';

  /** The dialog in which the user chooses between a drill, a proof and an experiment, and fills in its form. */
  interface Props {
    view: LabView;
    preset: TestPreset;
    tests: TestState;
    drills: DrillTasks;
  }
  let { view, preset, tests, drills }: Props = $props();

  const words = labWords.test;
  const icons = { drill: Timer, proof: ShieldCheck, experiment: FlaskConical };
  const id = $props.id();
  let kindsGroup = $state<HTMLElement | null>(null);
</script>

<Dialog
  open
  title={words.title(view.name)}
  width={1000}
  onClose={tests.close}
  focus={() => kindsGroup?.querySelector<HTMLElement>(':checked') ?? null}
>
  <div class="kinds" role="radiogroup" aria-label={words.kindsLabel} bind:this={kindsGroup}>
    {#each testKinds as kind (kind)}
      {@const { name, question, description } = words.kinds[kind]}
      <label>
        <input
          type="radio"
          name="{id}-kind"
          checked={preset.kind === kind}
          aria-label="{name}: {question}"
          aria-describedby="{id}-{kind}"
          onchange={() => tests.open({ ...preset, kind })}
        />
        <span class="name"><Icon icon={icons[kind]} size={14} />{name}</span>
        <b>{question}</b>
        <span class="sub t12" id="{id}-{kind}">{description}</span>
      </label>
    {/each}
  </div>
  {#if preset.kind === 'drill'}<DrillForm {view} {preset} {tests} {drills} />
  {:else if preset.kind === 'proof'}<ProofForm {view} {tests} />
  {:else}<ExperimentForm {view} {preset} {tests} />{/if}
</Dialog>

<style>
  .kinds {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: 12px;
    margin-bottom: 16px;
  }
  label {
    position: relative;
    display: grid;
    align-content: start;
    gap: 4px;
    padding: 12px 14px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    cursor: pointer;
  }
  label:hover {
    background: var(--hover);
  }
  label:has(:checked) {
    border-color: var(--accent);
    background: color-mix(in srgb, var(--accent-soft) 45%, var(--surface));
    box-shadow: 0 0 0 1px var(--accent);
  }
  input {
    position: absolute;
    top: 12px;
    right: 12px;
    width: 16px;
    height: 16px;
    margin: 0;
    accent-color: var(--accent);
  }
  .name {
    display: flex;
    align-items: center;
    gap: 6px;
    color: var(--ink-2);
    font: var(--strong) var(--t-12) var(--sans);
  }
  :checked + .name {
    color: var(--accent);
  }
  b {
    font-size: 15px;
  }
</style>
