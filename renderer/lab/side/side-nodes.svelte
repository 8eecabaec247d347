<script lang="ts">
  import Split from '@lucide/svelte/icons/split';
  import type { LabView } from '../../../shared/model/lab.ts';
  import Button from '../../parts/button.svelte';
  import { forecastNodeLoss } from '../breaking/forecast.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import LinkPanel from '../links/link-panel.svelte';
  import { getLinks } from '../links/link-tasks.svelte.ts';
  import { labWords } from '../words.ts';
  import PanelHead from './panel-head.svelte';
  import Section from './section.svelte';

  /**
   * The side panel for several selected nodes. It forecasts what happens if all of them are lost, and offers to
   * partition them off. For exactly two, it also shows the link between them.
   */
  interface Props {
    view: LabView;
  }
  let { view }: Props = $props();

  const lab = getLab();
  const links = getLinks();
  const words = labWords.side;
  const [from, to] = $derived(lab.selectedNodes.length === 2 ? lab.selectedNodes : []);
  const areAllSelected = $derived(lab.selectedNodes.length >= view.nodes.length);
  const isShowingPresent = $derived(lab.pastViews.shownTime === null);
</script>

<PanelHead
  title={words.selectedCount(lab.selectedNodes.length)}
  closeLabel={words.clearSelection}
  onClose={() => lab.deselect()}
>
  <ul>
    {#each lab.selectedNodes as name (name)}<li><button onclick={() => lab.selectNode(name)}>{name}</button></li>{/each}
  </ul>
</PanelHead>
{#if from !== undefined && to !== undefined}<LinkPanel {from} {to} />{/if}
{#if isShowingPresent}
  <Section title={words.ifAllSelectedFail} note={words.forecastBasisNote}>
    {#each forecastNodeLoss(view, lab.selectedNodes) as sentence (sentence)}<p>{words.withFullStop(sentence)}</p>
    {:else}<p>{words.noVoteLost}</p>{/each}
    {#if !areAllSelected}
      <div class="actions">
        <Button
          small
          icon={Split}
          onclick={() => links.openPartitionDialog({ shape: 'groups', groups: [[...lab.selectedNodes]] })}
        >
          {labWords.links.partition.isolateSelected}
        </Button>
      </div>
    {/if}
  </Section>
{/if}

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    column-gap: 12px;
  }
  li button {
    padding: 2px 0;
    border: 0;
    background: none;
    color: var(--accent);
    text-align: left;
    text-decoration: underline;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  .actions {
    margin-top: 8px;
  }
</style>
