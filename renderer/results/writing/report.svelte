<script lang="ts">
  import type { Result } from '../../../shared/model/result.ts';
  import type { StoredWriting } from '../../../shared/model/writing.ts';
  import { clockTime } from '../../lib/format.ts';
  import { resultsRoute, routeHash } from '../../lib/route.svelte.ts';
  import { describe } from '../answers.ts';
  import MarkedList from '../marked-list.svelte';
  import { resultWords } from '../words.ts';

  interface Props {
    counts: StoredWriting;
    /** Of all labs, newest first. */
    results: readonly Result[];
    /** The lab in whose screen the links stay. */
    lab: string | null;
  }
  let { counts, results, lab }: Props = $props();

  const isMeanwhile = (one: Result) =>
    one.kind === 'incident' && one.lab === counts.lab && one.at <= counts.until && one.figures.until >= counts.at;
  const lines = $derived(
    results
      .filter(isMeanwhile)
      .toReversed()
      .map((result) => {
        const { mark, title } = describe(result);
        return { mark, text: title, time: clockTime(result.at), href: routeHash(resultsRoute(lab, result.id)) };
      }),
  );
</script>

<MarkedList title={resultWords.writing.incidents} {lines} />
