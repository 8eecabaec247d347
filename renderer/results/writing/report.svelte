<script lang="ts">
  import type { ResultEntry } from '../../../shared/model/result.ts';
  import type { StoredWriting } from '../../../shared/model/writing.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import { buildResultsRoute, formatRouteHash } from '../../lib/route.svelte.ts';
  import { describeResult } from '../describe-result.ts';
  import MarkedList from '../marked-list.svelte';
  import { resultWords } from '../words.ts';

  /** The report of a Keep writing session on the Results page: links to the incidents that occurred during it. */
  interface Props {
    session: StoredWriting;
    /** The results of all labs, newest first. */
    results: readonly ResultEntry[];
    /** The lab whose results screen the links open, or null to open the screen for all labs. */
    lab: string | null;
  }
  let { session, results, lab }: Props = $props();

  const overlapsSession = (startedAt: number, endedAt: number) => startedAt <= session.until && endedAt >= session.at;
  const isOverlappingIncident = (result: ResultEntry) =>
    result.kind === 'incident' && result.lab === session.lab && overlapsSession(result.at, result.figures.until);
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
          href: formatRouteHash(buildResultsRoute(lab, result.id)),
        };
      }),
  );
</script>

<MarkedList title={resultWords.writing.incidents} {lines} />
