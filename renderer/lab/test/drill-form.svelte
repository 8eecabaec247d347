<script lang="ts">
  import { untrack } from 'svelte';
  import { drillFaults } from '../../../shared/model/drill.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import { getQuorum } from '../../../shared/verdict/quorum.ts';
  import Choice from '../../parts/choice.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { describeNodeLoss, describeLeadership } from '../breaking/forecast.ts';
  import type { DrillTasks } from '../drill/drill-tasks.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import TestFrame from './test-frame.svelte';
  import type { TestPreset, TestState } from './test-state.svelte.ts';

  /** The test sheet's form for a drill. The user picks a fault and a node, and sees the plan and a forecast. */
  interface Props {
    view: LabView;
    /** The choices with which the sheet was opened. */
    asked: TestPreset;
    tests: TestState;
    drills: DrillTasks;
  }
  let { view, asked, tests, drills }: Props = $props();

  const lab = getLab();
  const { test, break: breakWords } = labWords;
  const words = test.drill;
  const { database } = $derived(drills);
  const getLeader = () => (database === undefined ? null : getQuorum(database).leader);

  let fault = $state(untrack(() => asked.fault ?? 'kill'));
  /**
   * The target. It starts as the selected node or, if there is none or the fault was preset, as the leader. It is a
   * node name, so that the drill matches the forecast even if another node leads by then.
   */
  let chosenNode = $state(untrack(() => (asked.fault === undefined ? lab.node : null) ?? getLeader()));
  let shouldRestore = $state(true);
  const breakableNodes = $derived(view.nodes.map(({ name }) => name).filter((name) => drills.canBreak(fault, name)));
  const node = $derived(breakableNodes.find((name) => name === chosenNode) ?? breakableNodes[0]);
  const start = () => drills.begin(fault, node ?? '', shouldRestore);
</script>

<TestFrame
  {tests}
  onStart={start}
  startLabel={words.go}
  commandArgs={node === undefined
    ? null
    : ['drill', view.name, '--fault', fault, '--target', node, ...(shouldRestore ? ['--restore'] : [])]}
>
  {#snippet choices()}
    <div role="radiogroup" aria-label={words.fault}>
      <h3>{words.fault}</h3>
      {#each drillFaults as faultOption (faultOption)}
        <Choice
          group="fault"
          title={faultOption === 'process' ? breakWords.process : breakWords.titles[faultOption]}
          checked={fault === faultOption}
          onChoose={() => (fault = faultOption)}
        />
      {/each}
    </div>
    {#if node !== undefined}
      <label class="node">
        <span class="dim t12">{words.node}</span>
        <select value={node} onchange={({ currentTarget }) => (chosenNode = currentTarget.value)}>
          {#each breakableNodes as name (name)}
            <option value={name}>{[name, describeLeadership(view, name) ?? []].flat().join(', ')}</option>
          {/each}
        </select>
      </label>
    {/if}
  {/snippet}
  {#if node === undefined}
    {#if tests.obstacle === null}<p class="sub">{words.noNode}</p>{/if}
  {:else}
    <div>
      <h2>{breakWords.does[fault](node)}</h2>
      <p class="sub">{breakWords.means[fault]}.</p>
    </div>
    <dl>
      <dt>{test.plan}</dt>
      <dd>
        <ol>
          {#each words.steps(database?.title ?? '', breakWords.does[fault](node)) as step (step)}<li>{step}</li>{/each}
        </ol>
      </dd>
      <dt>{test.forecast}</dt>
      <dd><Unbroken text={describeNodeLoss(view, node, true)} /></dd>
      <dt>{test.afterwards}</dt>
      <dd><label><input type="checkbox" bind:checked={shouldRestore} />{words.restore(node)}</label></dd>
      <dt>{test.data}</dt>
      <dd>{words.data}</dd>
    </dl>
  {/if}
</TestFrame>

<style>
  .node {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 4px;
    padding: 16px 8px 4px;
  }
  select {
    height: 28px;
    padding: 0 4px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
    text-overflow: ellipsis;
  }
</style>
