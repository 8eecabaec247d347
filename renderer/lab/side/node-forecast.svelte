<script lang="ts">
  import type { LabView } from '../../../shared/model/lab.ts';
  import Mark from '../../parts/mark.svelte';
  import { forecastNodeLoss } from '../breaking/forecast.ts';
  import { getNodeLossOutlook } from '../breaking/outlook.ts';
  import { listWorkloadEffects } from '../breaking/workload-effects.ts';
  import { labWords } from '../words.ts';
  import Section from './section.svelte';

  /** The section of a node's side panel that says what its loss would do to instances, gateways and databases. */
  interface Props {
    view: LabView;
    node: string;
  }
  let { view, node }: Props = $props();

  const effects = $derived.by(() => {
    const { mark, text } = getNodeLossOutlook(view, node);
    const detail = forecastNodeLoss(view, [node]).join('. ') || labWords.break.noDatabaseAffected;
    return [...listWorkloadEffects(view, [node]), { mark, title: text, detail }];
  });
</script>

<Section title={labWords.workloads.ifNodeFails(node)}>
  <ul>
    {#each effects as { mark, title, detail } (title)}
      <li><Mark kind={mark} size={16} /><b>{title}</b><span class="sub t12">{detail}.</span></li>
    {/each}
  </ul>
</Section>

<style>
  ul {
    display: grid;
    gap: 8px;
    margin: 0;
    padding: 0;
  }
  li {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 0 8px;
    align-items: center;
    overflow-wrap: anywhere;
  }
  span {
    grid-column: 2;
  }
</style>
