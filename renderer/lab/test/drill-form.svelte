<script lang="ts">
  import { untrack } from 'svelte';
  import { drillFaults } from '../../../shared/model/drill.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import { getQuorum } from '../../../shared/verdict/quorum.ts';
  import Choice from '../../parts/choice.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { describeFault } from '../breaking/fault-forecast.ts';
  import { describeLeadership } from '../breaking/forecast.ts';
  import type { DrillTasks } from '../drill/drill-tasks.svelte.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import TestFrame from './test-frame.svelte';
  import type { TestPreset, TestState } from './test-state.svelte.ts';

  /** The form for a drill in the test dialog. The user picks a fault and a node, and sees the plan and a forecast. */
  interface Props {
    view: LabView;
    /** The choices with which the dialog was opened. */
    preset: TestPreset;
    tests: TestState;
    drills: DrillTasks;
  }
  let { view, preset, tests, drills }: Props = $props();

  const lab = getLab();
  const { test: testWords, break: breakWords } = labWords;
  const words = testWords.drill;
  const { database } = $derived(drills);
  const getLeader = () => (database === undefined ? null : getQuorum(database).leader);

  let fault = $state(untrack(() => preset.fault ?? 'kill'));
  /**
   * The target. It starts as the node that is selected on the canvas. If there is none, or the fault was preset, it
   * starts as the leader. It is a name and not a role, so that the drill matches the forecast even if the leader
   * changes.
   */
  let chosenNode = $state(untrack(() => (preset.fault === undefined ? lab.selectedNode : null) ?? getLeader()));
  let shouldRepair = $state(true);
  const breakableNodes = $derived(view.nodes.map(({ name }) => name).filter((name) => drills.canBreak(fault, name)));
  const targetNode = $derived(breakableNodes.find((name) => name === chosenNode) ?? breakableNodes[0]);
  function formatNodeOption(nodeName: string): string {
    const leadership = describeLeadership(view, nodeName);
    return leadership === null ? nodeName : `${nodeName}, ${leadership}`;
  }

  const startDrill = () => drills.start(fault, targetNode ?? '', shouldRepair);
</script>

<TestFrame
  {tests}
  onStart={startDrill}
  startLabel={words.startButton}
  commandArgs={targetNode === undefined
    ? null
    : ['drill', view.name, '--fault', fault, '--target', targetNode, ...(shouldRepair ? ['--restore'] : [])]}
>
  {#snippet choices()}
    <div role="radiogroup" aria-label={words.fault}>
      <h3>{words.fault}</h3>
      {#each drillFaults as faultOption (faultOption)}
        <Choice
          group="fault"
          title={faultOption === 'process' ? breakWords.killServerItem : breakWords.titles[faultOption]}
          checked={fault === faultOption}
          onChoose={() => (fault = faultOption)}
        />
      {/each}
    </div>
    {#if targetNode !== undefined}
      <label class="node">
        <span class="dim t12">{words.node}</span>
        <select value={targetNode} onchange={({ currentTarget }) => (chosenNode = currentTarget.value)}>
          {#each breakableNodes as name (name)}
            <option value={name}>{formatNodeOption(name)}</option>
          {/each}
        </select>
      </label>
    {/if}
  {/snippet}
  {#if targetNode === undefined}
    {#if tests.unavailableReason === null}<p class="sub">{words.noNode}</p>{/if}
  {:else}
    <div>
      <h2>{breakWords.actionsOnNode[fault](targetNode)}</h2>
      <p class="sub">{breakWords.actionExplanations[fault]}.</p>
    </div>
    <dl>
      <dt>{testWords.plan}</dt>
      <dd>
        <ol>
          {#each words.steps(database?.title ?? '', breakWords.actionsOnNode[fault](targetNode)) as step (step)}<li>
              {step}
            </li>{/each}
        </ol>
      </dd>
      <dt>{testWords.forecast}</dt>
      <dd>
        <Unbroken
          text={describeFault(view, { kind: fault, nodes: [targetNode], isDrill: true, database: database?.id })}
        />
      </dd>
      <dt>{testWords.afterwardsHeading}</dt>
      <dd><label><input type="checkbox" bind:checked={shouldRepair} />{words.repairCheckbox(targetNode)}</label></dd>
      <dt>{testWords.dataHeading}</dt>
      <dd>{words.dataNote}</dd>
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
