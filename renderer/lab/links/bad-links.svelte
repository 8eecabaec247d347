<script lang="ts">
  import { formatLinkEnds } from '../../../shared/links/overview.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import Facts from '../side/facts.svelte';
  import Rows from '../side/rows.svelte';
  import Section from '../side/section.svelte';
  import { labWords } from '../words.ts';
  import { getSideLetter } from './sides.ts';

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
  // `all` has every faulty link. If the cuts form a partition, `sides` describes it, and `others` has the links that
  // are not part of it. A bridge is a node that can still reach all sides.
  const { all, sides, otherFaults: others } = $derived(lab.faults);
  const listedLinks = $derived(
    node === undefined ? others : all.filter(({ from, to }) => from === node || to === node),
  );
  const partitionGroups = $derived(
    node !== undefined || sides === null
      ? []
      : [
          ...sides.groups.map((nodes, index) => ({ name: words.sideTitle(getSideLetter(index)), nodes })),
          ...(sides.bridges.length === 0 ? [] : [{ name: words.bridge, nodes: sides.bridges }]),
        ],
  );
  const rows = $derived(
    listedLinks.slice(0, maxRows).map((link) => ({
      key: link.key,
      title: formatLinkEnds(link),
      note: link.until === undefined ? link.short : `${link.short}, ${words.endsIn(link.until - lab.now)}`,
      isDown: link.loss === 100,
    })),
  );

  function select(key: string): void {
    const link = listedLinks.find((candidate) => candidate.key === key);
    if (link !== undefined) lab.selectPair(link.from, link.to);
  }
</script>

{#if rows.length + partitionGroups.length > 0}
  <Section title={words.bad}>
    {#if partitionGroups.length > 0}<Facts
        facts={partitionGroups.map(({ name, nodes }) => ({ name, value: nodes.join(', ') }))}
      />{/if}
    <Rows {rows} onSelect={select} />
    {#if listedLinks.length > maxRows}<p class="dim t12">
        {pageWords.common.numberMore(listedLinks.length - maxRows)}
      </p>{/if}
  </Section>
{/if}
