<script lang="ts">
  import { untrack } from 'svelte';
  import type { LabView } from '../../../shared/model/lab.ts';
  import { proofTimeoutSeconds } from '../../../shared/model/proof.ts';
  import { describeProofPlan } from '../../../shared/text/proof-text.ts';
  import { trackLatestResponse } from '../../lib/latest-response.svelte.ts';
  import Mark from '../../parts/mark.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { getNodeLossOutlook } from '../breaking/outlook.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import TestFrame from './test-frame.svelte';
  import type { TestState } from './test-state.svelte.ts';

  /**
   * The form for a proof in the test dialog. A proof tests the headline by breaking each node in turn. The form shows
   * the forecast for each node, and the plan.
   */
  interface Props {
    view: LabView;
    tests: TestState;
  }
  let { view, tests }: Props = $props();

  const { name: labName, client } = getLab();
  const { test: testWords } = labWords;
  const proofWords = testWords.proof;
  /** An empty list of nodes selects all of them. */
  const allNodes: string[] = [];
  // The preview is requested only once.
  const preview = trackLatestResponse(() =>
    untrack(() => client.call('proof.preview', { lab: labName, nodes: allNodes })),
  );
  // Starts the proof with the default timeout (`limit`), and shows its run beside the canvas.
  const startProof = () =>
    tests.showRunOnceStarted(
      'prove',
      client.call('lab.prove', { lab: labName, nodes: allNodes, limit: proofTimeoutSeconds.default }),
    );
</script>

<TestFrame
  {tests}
  onStart={startProof}
  startLabel={proofWords.startButton}
  commandArgs={preview.value === null ? null : ['prove', labName]}
  planError={preview.error}
>
  {#snippet choices()}
    {#if preview.value !== null}
      <h3>{proofWords.killOrderHeading}</h3>
      <!-- Focusable, so that a long list can be scrolled with the keyboard. -->
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      <ul tabindex="0" aria-label={testWords.forecast}>
        {#each preview.value.nodes as node (node)}
          {@const { mark, text } = getNodeLossOutlook(view, node)}
          <li><Mark kind={mark} /><b>{node}</b><span class="sub t12">{text}</span></li>
        {/each}
        {#each preview.value.skipped as { node, why } (node)}
          <li><Mark kind="todo" /><b>{node}</b><span class="sub t12">{proofWords.skipped(why)}</span></li>
        {/each}
      </ul>
    {/if}
  {/snippet}
  {#if preview.value !== null}
    {@const [plan = '', ...afterwards] = describeProofPlan(preview.value)}
    <h2><Unbroken text={labWords.proof.title(preview.value.headline)} /></h2>
    <dl>
      <dt>{testWords.plan}</dt>
      <dd><Unbroken text={plan} /></dd>
      <dt>{testWords.afterwardsHeading}</dt>
      <dd><Unbroken text={afterwards.join(' ')} /></dd>
    </dl>
  {:else if preview.error === null}<p class="dim">{testWords.loading}</p>{/if}
</TestFrame>

<style>
  li {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    align-items: center;
    column-gap: 8px;
    padding: 6px 8px;
    overflow-wrap: anywhere;
  }
  li span {
    grid-column: 2;
  }
</style>
