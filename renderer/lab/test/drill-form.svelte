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
    asked: TestPreset;
    tests: TestState;
    drills: DrillTasks;
  }
  let { view, asked, tests, drills }: Props = $props();

  const lab = getLab();
  const { test, break: breaks } = labWords;
  const words = test.drill;
  const { database } = $derived(drills);
  const getLeader = () => (database === undefined ? null : getQuorum(database).leader);

  let fault = $state(untrack(() => asked.fault ?? 'kill'));
  /** The target, resolved to a node name, so that the drill matches the forecast even if another node leads by then. */
  let chosen = $state(untrack(() => (asked.fault === undefined ? lab.node : null) ?? getLeader()));
  let restore = $state(true);
  const nodes = $derived(view.nodes.map(({ name }) => name).filter((name) => drills.canBreak(fault, name)));
  const node = $derived(nodes.find((name) => name === chosen) ?? nodes[0]);
  const start = () => drills.begin(fault, node ?? '', restore);
</script>

<TestFrame
  {tests}
  {start}
  go={words.go}
  command={node === undefined
    ? null
    : ['drill', view.name, '--fault', fault, '--target', node, ...(restore ? ['--restore'] : [])]}
>
  {#snippet choices()}
    <div role="radiogroup" aria-label={words.fault}>
      <h3>{words.fault}</h3>
      {#each drillFaults as one (one)}
        <Choice
          group="fault"
          title={one === 'process' ? breaks.process : breaks.titles[one]}
          checked={fault === one}
          onChoose={() => (fault = one)}
        />
      {/each}
    </div>
    {#if node !== undefined}
      <label class="node">
        <span class="dim t12">{words.node}</span>
        <select value={node} onchange={({ currentTarget }) => (chosen = currentTarget.value)}>
          {#each nodes as name (name)}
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
      <h2>{breaks.does[fault](node)}</h2>
      <p class="sub">{breaks.means[fault]}.</p>
    </div>
    <dl>
      <dt>{test.plan}</dt>
      <dd>
        <ol>
          {#each words.steps(database?.title ?? '', breaks.does[fault](node)) as step (step)}<li>{step}</li>{/each}
        </ol>
      </dd>
      <dt>{test.forecast}</dt>
      <dd><Unbroken text={describeNodeLoss(view, node, true)} /></dd>
      <dt>{test.afterwards}</dt>
      <dd><label><input type="checkbox" bind:checked={restore} />{words.restore(node)}</label></dd>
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
