<script lang="ts">
  import { formatLinkEnds } from '../../../shared/links/overview.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import Facts from '../side/facts.svelte';
  import Rows from '../side/rows.svelte';
  import Section from '../side/section.svelte';
  import { labWords } from '../words.ts';
  import { getSideName } from './sides.ts';

  /** The side panel's section that lists the links with an injected fault. A click on one selects its two nodes. */
  interface Props {
    /**
     * Lists only the links of this node. If omitted, a partition is listed as its sides instead of as its individual
     * cuts.
     */
    node?: string;
  }
  let { node }: Props = $props();

  const lab = getLab();
  const words = labWords.links;
  const maxRows = 24;
  const { allFaults: faultyLinks, sides: partition, otherFaults: linksOutsidePartition } = $derived(lab.faults);
  const listedLinks = $derived(
    node === undefined ? linksOutsidePartition : faultyLinks.filter(({ from, to }) => from === node || to === node),
  );
  /** The sides of the partition, followed by the bridges: the nodes that can still reach all sides. */
  const partitionGroups = $derived(
    node !== undefined || partition === null
      ? []
      : [
          ...partition.groups.map((nodes, index) => ({ name: words.sideTitle(getSideName(index)), nodes })),
          ...(partition.bridges.length === 0 ? [] : [{ name: words.bridge, nodes: partition.bridges }]),
        ],
  );
  const rows = $derived(
    listedLinks.slice(0, maxRows).map((link) => ({
      key: link.key,
      title: formatLinkEnds(link),
      note: link.until === undefined ? link.short : `${link.short}, ${words.endsIn(link.until - lab.shownTime)}`,
      isDown: link.loss === 100,
    })),
  );

  function select(key: string): void {
    const link = listedLinks.find((candidate) => candidate.key === key);
    if (link !== undefined) lab.selectPair(link.from, link.to);
  }
</script>

{#if rows.length + partitionGroups.length > 0}
  <Section title={words.faultyLinksTitle}>
    {#if partitionGroups.length > 0}<Facts
        facts={partitionGroups.map(({ name, nodes }) => ({ name, value: nodes.join(', ') }))}
      />{/if}
    <Rows {rows} onSelect={select} />
    {#if listedLinks.length > maxRows}<p class="dim t12">
        {pageWords.common.countMore(listedLinks.length - maxRows)}
      </p>{/if}
  </Section>
{/if}
