<script lang="ts">
  import type { StoredIncident } from '../../../shared/model/incident.ts';
  import type { ResultEntry } from '../../../shared/model/result.ts';
  import { formatTimeOfDay, formatObservedDuration } from '../../lib/format.ts';
  import { buildResultsRoute, formatRouteHash } from '../../lib/route.svelte.ts';
  import Unbroken from '../../parts/unbroken.svelte';
  import { describeResult } from '../describe-result.ts';
  import MarkedList from '../marked-list.svelte';
  import Part from '../part.svelte';
  import { resultWords } from '../words.ts';

  /**
   * The report of an incident on the Results page: its faults, the cluster's reactions, and its headlines.
   */
  interface Props {
    incident: StoredIncident;
    /** The run of Keep writing that has measured the incident, if it is still stored. */
    run: ResultEntry | undefined;
    /** The lab whose results screen a link opens, or null for that of all labs. */
    lab: string | null;
  }
  let { incident, run, lab }: Props = $props();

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
{#if run !== undefined}
  {@const { title, summary, figures } = describeResult(run)}
  <Part title={words.writingTitle}>
    <p><a href={formatRouteHash(buildResultsRoute(lab, run.id))}>{title}</a>. {summary}</p>
    <p class="sub">
      {figures
        .slice(0, 2)
        .map(({ name, value }) => `${value} ${name.toLowerCase()}`)
        .join(', ')}
    </p>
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
