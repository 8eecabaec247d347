<script lang="ts">
  /** A quorum meter: one bar per voter, filled if it responds, and a line that marks the majority. */
  interface Props {
    /** The number of voters. */
    voterCount: number;
    /** The number of voters that are responding. */
    respondingCount: number;
    /** The number of votes in a majority. The line is drawn after this many bars. */
    majority: number;
    /** Whether one of the responding voters is the leader. */
    hasLeader: boolean;
    /** The size of a bar: `large` is 12 x 28 pixels, for the strip above a lab; `small` is 8 x 14, for lists. */
    size?: 'large' | 'small';
    tone?: 'plain' | 'warn' | 'danger' | 'dimmed';
    /** The accessible name. Omit it if the numbers are shown beside the meter. */
    label?: string;
  }
  let { voterCount, respondingCount, majority, hasLeader, size = 'large', tone = 'plain', label }: Props = $props();

  // There are at least as many bars as a majority needs, because the line follows the last of those.
  const barIndexes = $derived(Array.from({ length: Math.max(voterCount, majority) }, (_, index) => index));
  /**
   * Returns the CSS classes of a bar. The responding voters come first, and the first of them stands for the leader.
   */
  function getBarClass(barIndex: number): string {
    if (barIndex >= respondingCount) return 'off';
    return barIndex === 0 && hasLeader ? 'on lead' : 'on';
  }
</script>

<span
  class="meter {size} {tone}"
  role={label === undefined ? undefined : 'img'}
  aria-label={label}
  aria-hidden={label === undefined ? 'true' : undefined}
>
  {#each barIndexes as barIndex (barIndex)}
    <i class={getBarClass(barIndex)}></i>
    {#if barIndex + 1 === majority}<u></u>{/if}
  {/each}
</span>

<style>
  .meter {
    display: inline-flex;
    align-items: flex-end;
    gap: 3px;
    height: 36px;
    padding-top: 4px;
    flex: none;
  }
  i {
    width: 12px;
    height: 28px;
    border-radius: 2px;
    border: 1.5px solid var(--edge);
    transition: background var(--m-state) var(--ease);
  }
  .on {
    background: var(--ink-2);
    border-color: var(--ink-2);
  }
  .lead {
    background: var(--accent);
    border-color: var(--accent);
  }
  .off {
    border-style: dashed;
  }
  u {
    position: relative;
    width: 0;
    height: 36px;
    margin: 0 2px;
    border-left: 2px solid var(--ink);
    align-self: flex-end;
  }
  u::before {
    content: '';
    position: absolute;
    left: -4px;
    top: -1px;
    border: 3px solid transparent;
    border-top: 4px solid var(--ink);
  }
  .warn .on {
    background: var(--warn);
    border-color: var(--warn);
  }
  .warn .off {
    border-color: var(--warn);
  }
  .danger .on {
    background: var(--danger);
    border-color: var(--danger);
  }
  .danger .off {
    border-color: var(--danger);
  }
  .dimmed .on {
    background: var(--edge);
    border-color: var(--edge);
  }
  .small {
    height: 20px;
    padding-top: 2px;
    gap: 2px;
  }
  .small i {
    width: 8px;
    height: 14px;
    border-radius: 1.5px;
  }
  .small u {
    height: 20px;
    margin: 0 1px;
    border-left-width: 1.5px;
  }
  .small u::before {
    left: -3px;
    border-width: 2.25px;
    border-top-width: 3px;
  }
  @media (max-width: 1200px) {
    .large {
      gap: 2px;
    }
    .large i {
      width: 9px;
    }
  }
</style>
