<script lang="ts">
  import type { ResultEntry } from '../../../shared/model/result.ts';
  import type { StoredWriting } from '../../../shared/model/writing.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import { resultsRoute, formatRouteHash } from '../../lib/route.svelte.ts';
  import { describeResult } from '../describe-result.ts';
  import MarkedList from '../marked-list.svelte';
  import { resultWords } from '../words.ts';

  /** The report of a Keep writing session on the Results page: links to the incidents that occurred during it. */
  interface Props {
    counts: StoredWriting;
    /** The results of all labs, newest first. */
    results: readonly ResultEntry[];
    /** The lab in whose screen the links open, or null for the page of all labs. */
    lab: string | null;
  }
  let { counts, results, lab }: Props = $props();

  const isOverlappingIncident = (result: ResultEntry) =>
    result.kind === 'incident' &&
    result.lab === counts.lab &&
    result.at <= counts.until &&
    result.figures.until >= counts.at;
  const lines = $derived(
    results
      .filter(isOverlappingIncident)
      .toReversed()
      .map((result) => {
        const { mark, title } = describeResult(result);
        return {
          mark,
          text: title,
          time: formatTimeOfDay(result.at),
          href: formatRouteHash(resultsRoute(lab, result.id)),
        };
      }),
  );
</script>

<MarkedList title={resultWords.writing.incidents} {lines} />
