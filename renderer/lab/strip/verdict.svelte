<script lang="ts">
  import { isUserRecipe } from '../../../shared/model/recipe-folder.ts';
  import { summariseOpenPoints } from '../../../shared/text/open-points.ts';
  import { getVerdictSeverity } from '../../../shared/verdict/verdict.ts';
  import type { Verdict } from '../../../shared/verdict/verdict-types.ts';
  import Mark from '../../parts/mark.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import TestLine from '../../recipes/test-line.svelte';
  import OpenPoints from '../evidence/open-points.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';

  /**
   * The headline at the left of the strip, which says how many nodes the lab can lose or what is wrong, with a line of
   * detail.
   */
  interface Props {
    /** The headline. Null before the first view arrives, and for a time that was not recorded. */
    verdict: Verdict | null;
  }
  let { verdict }: Props = $props();

  const lab = getLab();
  const words = labWords.strip;
  /** The time that the flight recorder shows, or null in the present. */
  const pastTime = $derived(lab.pastViews.shownTime);
  /** The status symbol. Without a headline, it is a spinner (`run`) in the present, and a dot (`todo`) in the past. */
  const mark = $derived(verdict?.mark ?? (pastTime === null ? 'run' : 'todo'));
  const title = $derived(verdict?.text ?? (pastTime === null ? words.connecting : labWords.past.notRecorded));
  /** The end of the headline that names the zones which the lab cannot lose. */
  const zoneLimit = $derived(
    verdict?.zoneLimit !== undefined && title.endsWith(verdict.zoneLimit) ? verdict.zoneLimit : '',
  );
  /** With up to two databases, the strip has room for a wider headline. */
  const isRoomy = $derived(verdict !== null && verdict.databaseCells.length <= 2);
  const severity = $derived(verdict === null ? 'none' : getVerdictSeverity(verdict));
  /** A headline without a detail of its own gets the count of responding members instead. */
  const showsMemberCount = $derived(verdict?.detail === '');
  /**
   * The line below the headline: why there is no headline, or its own detail, or else the count of responding members.
   */
  const detail = $derived.by(() => {
    const view = lab.view;
    if (verdict === null || view === null)
      return pastTime === null ? words.awaitingFirstResponse : lab.pastViews.noViewReason;
    if (!showsMemberCount) return verdict.detail;
    // A node is `outside` the cluster if it has not joined yet, or was removed.
    const members = view.nodes.filter(({ outside }) => outside !== true);
    return words.respondingCount(members.filter((node) => node.answers.answers).length, members.length);
  });
  /** The text after the count of members, if the lab has several databases. `databaseCells` has one entry for each. */
  const databasesNote = $derived(
    verdict === null || !showsMemberCount || verdict.databaseCells.length < 2
      ? ''
      : words.inDatabases(verdict.databaseCells.length),
  );
  // In a past view, a narrow strip has no room for both the time and the count of members, so it keeps the time.
  const hidesDetailWhenNarrow = $derived(pastTime !== null && showsMemberCount);
  const timePrefix = $derived(pastTime === null || verdict === null ? '' : labWords.past.atTime(pastTime));
  /** A second line of the headline takes one from the detail, because a higher strip would move the nodes. */
  let titleHeight = $state(0);
  const freeLines = $derived(titleHeight > 28 ? 1 : 2);
  /** What the headline leaves open. If there is only one line, the detail of a trouble is more important. */
  const openPoints = $derived(
    lab.view === null || verdict === null || (freeLines === 1 && (severity !== 'none' || pastTime !== null))
      ? null
      : summariseOpenPoints(lab.view, verdict.healthy),
  );
  const detailLines = $derived(openPoints === null ? freeLines : freeLines - 1);
</script>

<div data-verdict class="verdict {severity}" class:roomy={isRoomy} class:long={title.length > (isRoomy ? 40 : 30)}>
  <span class="mark {mark}"><Mark kind={mark} size={severity === 'none' ? 20 : 28} /></span>
  <div class="grow">
    <h1 bind:clientHeight={titleHeight}>
      <Unbroken text={title.slice(0, title.length - zoneLimit.length)} /><span class="limit">
        <Unbroken text={zoneLimit} />
      </span>
    </h1>
    <!--
      The line reads "TIME: DETAIL" in the past, and only "DETAIL" in the present. A narrow strip hides `wide-only`.
    -->
    <p class="detail sub t12" style:--lines={detailLines} class:unseen={detailLines === 0}>
      {timePrefix}{#if hidesDetailWhenNarrow}<span class="wide-only">: {detail}{databasesNote}</span>
      {:else if timePrefix !== ''}: <Unbroken text={detail} />
      {:else}<Unbroken text={detail} /><span class="wide-only">{databasesNote}</span>{/if}
    </p>
    {#if openPoints !== null && lab.view !== null}
      <p class="points sub t12"><OpenPoints view={lab.view} summary={openPoints} /></p>
    {/if}
    {#if lab.recipe?.version !== undefined && isUserRecipe(lab.recipe)}
      <p class="sub t11 test"><TestLine version={lab.recipe.version} /></p>
    {/if}
  </div>
</div>

<style>
  .verdict {
    display: flex;
    gap: 12px;
    align-items: center;
    flex: none;
    width: 400px;
    min-height: 67px;
    padding: 0 16px;
  }
  .roomy {
    width: 480px;
  }
  .limit {
    display: inline-block;
    color: var(--warn);
  }
  .verdict.warn {
    background: var(--warn-soft);
    box-shadow: inset 4px 0 0 var(--warn-line);
  }
  .verdict.danger {
    background: var(--danger-soft);
    box-shadow: inset 4px 0 0 var(--danger-line);
  }
  .mark {
    width: 32px;
    height: 32px;
    border-radius: 50%;
    display: grid;
    place-items: center;
    flex: none;
  }
  .mark.ok {
    background: var(--ok-soft);
  }
  .mark.run {
    background: var(--accent-soft);
  }
  .mark.todo,
  .mark.stopped {
    background: var(--hover);
  }
  h1,
  .detail {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: var(--lines, 2);
    line-clamp: var(--lines, 2);
    overflow: hidden;
    overflow-wrap: anywhere;
  }
  .verdict:has(.test) {
    min-height: 83px;
  }
  .points,
  .test {
    display: flex;
  }
  .long h1 {
    font-size: 15px;
    line-height: 20px;
  }
  @media (max-width: 1200px) {
    .wide-only {
      display: none;
    }
    .verdict {
      width: 280px;
      padding: 0 12px;
      gap: 8px;
    }
    .roomy {
      width: 380px;
    }
    h1 {
      font-size: 15px;
      line-height: 20px;
    }
    .long h1 {
      font-size: 13px;
      line-height: 16px;
    }
    .mark {
      width: 28px;
      height: 28px;
    }
  }
</style>
