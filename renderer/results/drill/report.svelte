<script lang="ts">
  import type { DrillView } from '../../../shared/model/drill.ts';
  import { listDrillEventRows, buildDrillFacts } from '../../lab/drill/drill-text.ts';
  import Ticks from '../../lab/drill/ticks.svelte';
  import { drillWords } from '../../lab/words/drill.ts';
  import Unbroken from '../../parts/unbroken.svelte';
  import ChangedTimers from '../changed-timers.svelte';
  import FigureTable from '../figure-table.svelte';
  import Fold from '../../parts/fold.svelte';
  import Part from '../part.svelte';
  import type { ReportProps } from '../report-props.ts';
  import { resultWords } from '../words.ts';

  /**
   * The report of a drill on the Results page: every write on a time axis, the events after the fault, what still
   * worked, and the counts for each client.
   */
  interface Props extends ReportProps {
    drill: DrillView;
  }
  let { drill, earlierResults, steps }: Props = $props();

  const words = resultWords.drill;
  const { canary, clients = [], writes, left: cleanupFailure } = $derived(drill);
  const { from: canaryNode, every: writeIntervalMs } = $derived(canary);
  const lastWriteError = $derived(writes.why);
  const whatStillWorked = $derived(buildDrillFacts(drill));
  const clientRows = $derived(
    clients.map(({ node, acknowledged, refused, unknown, lost }) =>
      [node, acknowledged, refused, unknown, lost ?? words.unchecked].map(String),
    ),
  );
</script>

{#if cleanupFailure !== null}<p class="c-warn">{cleanupFailure}</p>{/if}
<ChangedTimers report={drill} />
<Part title={words.allWritesTitle} note={drillWords.drill.canaryNote(drill.database, canaryNode, writeIntervalMs)}>
  <div><Ticks {drill} /></div>
</Part>
<div class="both">
  <Part title={words.eventsTitle} note={words.sinceFault}>
    <ol>
      {#each listDrillEventRows(drill) as { id, title, time } (id)}<li>
          <time class="sub">{time}</time><span><Unbroken text={title} /></span>
        </li>{/each}
    </ol>
  </Part>
  <Part title={whatStillWorked.title} note={whatStillWorked.note}>
    <dl>
      {#each whatStillWorked.facts as { name, value }, index (index)}
        <dt class="sub">{name}</dt>
        <dd><Unbroken text={value} /></dd>
      {/each}
    </dl>
  </Part>
</div>
{@render earlierResults()}
<div>
  <Fold title={words.clients} count={clients.length}>
    <FigureTable name={words.clients} rows={[words.clientColumns, ...clientRows]} />
    {#if lastWriteError !== null}<p class="sub t12">{words.lastError(lastWriteError)}</p>{/if}
  </Fold>
  {@render steps()}
</div>

<style>
  .both {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: 32px;
  }
  li,
  dl {
    display: grid;
    grid-template-columns: 72px minmax(0, 1fr);
    gap: 4px 12px;
  }
  li {
    grid-template-columns: 52px minmax(0, 1fr);
  }
  li + li {
    margin-top: 4px;
  }
  time {
    text-align: right;
  }
</style>
