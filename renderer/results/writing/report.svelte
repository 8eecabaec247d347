<script lang="ts">
  import type { Result } from '../../../shared/model/result.ts';
  import type { StoredWriting } from '../../../shared/model/writing.ts';
  import { clockTime } from '../../lib/format.ts';
  import { resultsRoute, routeHash } from '../../lib/route.svelte.ts';
  import { describe } from '../answers.ts';
  import MarkedList from '../marked-list.svelte';
  import { resultWords } from '../words.ts';

  /** The report of a Keep writing session on the Results page: links to the incidents that occurred during it. */
  interface Props {
    counts: StoredWriting;
    /** The results of all labs, newest first. */
    results: readonly Result[];
    /** The lab in whose screen the links open, or null for the page of all labs. */
    lab: string | null;
  }
  let { counts, results, lab }: Props = $props();

  const isOverlappingIncident = (one: Result) =>
    one.kind === 'incident' && one.lab === counts.lab && one.at <= counts.until && one.figures.until >= counts.at;
  const lines = $derived(
    results
      .filter(isOverlappingIncident)
      .toReversed()
      .map((result) => {
        const { mark, title } = describe(result);
        return { mark, text: title, time: clockTime(result.at), href: routeHash(resultsRoute(lab, result.id)) };
      }),
  );
</script>

<MarkedList title={resultWords.writing.incidents} {lines} />
