<script lang="ts">
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Rows from './rows.svelte';
  import Section from './section.svelte';

  /** The side panel's list of replication links, with their mode and lag. A click selects a link. */
  interface Props {
    /** Lists only the links of this node. */
    node?: string;
  }
  let { node }: Props = $props();

  const lab = getLab();
  const rows = $derived(
    lab.replicationLinks
      .filter(({ from, to }) => node === undefined || from === node || to === node)
      .map(({ key, labelTitle: head, detail, state }) => ({
        key,
        title: key,
        note: detail === '' ? head : `${head} · ${detail}`,
        isDown: state === 'down' || state === 'ignored',
      })),
  );
</script>

{#if rows.length > 0}
  <Section title={labWords.replication.title}><Rows {rows} onSelect={(key) => lab.selectLink(key)} /></Section>
{/if}
