<script lang="ts">
  import type { StoredIncident } from '../../../shared/model/incident.ts';
  import { formatTimeOfDay, formatObservedDuration } from '../../lib/format.ts';
  import Unbroken from '../../parts/unbroken.svelte';
  import MarkedList from '../marked-list.svelte';
  import Part from '../part.svelte';
  import { resultWords } from '../words.ts';

  /**
   * The report of an incident on the Results page: its faults, the cluster's reactions, and its headlines.
   */
  interface Props {
    incident: StoredIncident;
  }
  let { incident }: Props = $props();

  const words = resultWords.incident;
  const headlineRows = $derived(
    incident.headlines.map(({ text, ground: severity, ms: durationMs }) => ({
      mark: severity === 'none' ? null : severity,
      text,
      time: formatObservedDuration(durationMs),
    })),
  );
</script>

<Part title={words.faultsTitle}>
  <ol>
    {#each incident.faults as { happened: description, at, quote }, index (index)}
      <li>
        <time class="dim">{formatTimeOfDay(at)}</time>
        <span><Unbroken text={description} /></span>
        {#if quote !== null && incident.faults.findIndex((one) => one.quote === quote) === index}<code class="sub">
            <Unbroken text={quote} />
          </code>{/if}
      </li>
    {/each}
  </ol>
</Part>
{#if incident.reactions?.length}
  <Part title={words.reactionsTitle}>
    <ol>
      {#each incident.reactions as { happened, at }, index (index)}
        <li><time class="dim">{formatTimeOfDay(at)}</time><span><Unbroken text={happened} /></span></li>
      {/each}
    </ol>
  </Part>
{/if}
<MarkedList title={words.headlinesTitle} lines={headlineRows} />

<style>
  li {
    display: grid;
    grid-template-columns: 72px minmax(0, 1fr);
    margin-bottom: 6px;
    overflow-wrap: anywhere;
  }
  code {
    grid-column: 2;
  }
</style>
