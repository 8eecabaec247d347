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
  const [from, to] = $derived(lab.nodes.length === 2 ? lab.nodes : []);
  const areAllSelected = $derived(lab.nodes.length >= view.nodes.length);
  const isShowingPresent = $derived(lab.past.shownTime === null);
</script>

<PanelHead title={words.selected(lab.nodes.length)} closeLabel={words.clear} onClose={() => lab.deselect()}>
  <ul>
    {#each lab.nodes as name (name)}<li><button onclick={() => lab.selectNode(name)}>{name}</button></li>{/each}
  </ul>
</PanelHead>
{#if from !== undefined && to !== undefined}<LinkPanel {from} {to} />{/if}
{#if isShowingPresent}
  <Section title={words.ifAllLost} note={words.arithmetic}>
    {#each forecastNodeLoss(view, lab.nodes) as sentence (sentence)}<p>{words.sentence(sentence)}</p>
    {:else}<p>{words.noVote}</p>{/each}
    {#if !areAllSelected}
      <div class="actions">
        <Button
          small
          icon={Split}
          onclick={() => links.openPartitionDialog({ shape: 'groups', groups: [[...lab.nodes]] })}
        >
          {labWords.links.partition.selected}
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
