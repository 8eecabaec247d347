<script lang="ts">
  import type { ProofView } from '../../../shared/model/proof.ts';
  import { describeProofRestore } from '../../../shared/text/proof-text.ts';
  import RichText from '../../parts/rich-text.svelte';
  import Fold from '../../parts/fold.svelte';
  import ChangedTimers from '../changed-timers.svelte';
  import type { ReportProps } from '../report-props.ts';
  import { resultWords } from '../words.ts';
  import ProofTable from './proof-table.svelte';

  /** The report of a proof on the Results page: the table of nodes, and how the lab was restored afterwards. */
  interface Props extends ReportProps {
    proof: ProofView;
  }
  let { proof, earlierResults, steps }: Props = $props();

  const restoreLines = $derived(proof.changes === null ? [] : [...describeProofRestore(proof), ...proof.changes]);
  const hasLabChanged = $derived((proof.changes?.length ?? 0) > 0);
</script>

<div class="table"><ProofTable {proof} isRunning={false} /></div>
<ChangedTimers report={proof} />
{@render earlierResults()}
<div>
  <Fold title={resultWords.proof.labAfterwardsTitle} count={restoreLines.length} open={hasLabChanged}>
    {#each restoreLines as line, index (index)}<p class="t12"><RichText text={line} /></p>{/each}
  </Fold>
  {@render steps()}
</div>

<style>
  .table {
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    overflow: hidden;
  }
</style>
