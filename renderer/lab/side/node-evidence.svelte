<script lang="ts">
  import { mergeEvidence } from '../../../shared/incident/merge-evidence.ts';
  import { evidenceTitles } from '../../../shared/text/evidence.ts';
  import FileChanges from '../evidence/file-changes.svelte';
  import LogLines from '../evidence/log-lines.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Section from './section.svelte';

  /** The sections of a node's panel with all its evidence. */
  interface Props {
    node: string;
  }
  let { node }: Props = $props();

  const lab = getLab();
  const { newLogLines, changes, gaps } = $derived(
    mergeEvidence((lab.view?.evidence ?? []).filter((evidence) => evidence.node === node)),
  );
</script>

{#if newLogLines.length > 0}<Section title={evidenceTitles.newLogLines}><LogLines lines={newLogLines} /></Section>{/if}
{#if changes.length > 0}<Section title={evidenceTitles.changes}><FileChanges {changes} /></Section>{/if}
{#if gaps.length > 0}
  <Section title={labWords.incident.notCompared}>
    {#each gaps as gap (gap)}<p class="sub">{gap}</p>{/each}
  </Section>
{/if}
