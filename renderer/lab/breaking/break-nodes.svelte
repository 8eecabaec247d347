<script lang="ts">
  import { formatNodeList } from '../../../shared/text/link-summary.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import type { BreakState } from './break-state.svelte.ts';
  import BreakTargets from './break-targets.svelte';
  import { describeLeadership } from './forecast.ts';

  /** The selectors for the nodes that the Break menu acts on: a single node, or those of a zone. */
  interface Props {
    breaks: BreakState;
  }
  let { breaks }: Props = $props();

  const lab = getLab();
  const words = labWords.break;
  const nodes = $derived(
    breaks.nodes.map((name) => {
      const note = lab.liveView === null ? null : describeLeadership(lab.liveView, name);
      return { name, note, leads: note !== null };
    }),
  );
  const zones = $derived(
    breaks.zones.map((zone) => ({ name: zone.name, note: formatNodeList(zone.nodes), leads: false })),
  );
</script>

<div class="selectors">
  <BreakTargets
    title={words.node}
    targets={nodes}
    chosenName={breaks.chosenZone === null ? breaks.chosenNode : null}
    maxInlineChars={30}
    onChoose={(node) => breaks.chooseNode(node)}
    formatChosenLabel={words.chosenNodeLabel}
  />
  {#if zones.length > 0}
    <BreakTargets
      title={words.zone.heading}
      targets={zones}
      chosenName={breaks.chosenZone?.name ?? null}
      maxInlineChars={20}
      onChoose={(zone) => breaks.chooseZone(zone)}
      formatChosenLabel={words.zone.chosenLabel}
    />
  {/if}
</div>

<style>
  .selectors {
    display: flex;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: 4px 8px;
  }
</style>
