<script lang="ts">
  import { labWords } from '../words.ts';
  import IncidentHead from './incident-head.svelte';
  import type { IncidentCardModel } from './incident-state.svelte.ts';

  interface Props {
    incident: IncidentCardModel;
  }
  let { incident }: Props = $props();
</script>

<!-- The incident, folded into a single line on the canvas. It is used when the lab screen has no side column. -->
<section data-region="incident" aria-label={labWords.incident.name}><IncidentHead {incident} isSingleLine /></section>

<style>
  section {
    min-width: 0;
    margin-left: auto;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
    pointer-events: auto;
  }
</style>
