<script lang="ts">
  import type { TraceHop } from '../../../../shared/network/trace.ts';
  import Unbroken from '../../../parts/unbroken.svelte';
  import { networkWords } from '../words.ts';

  /** The numbered hops of a traced packet in the dock's Trace tab. A click selects a hop. */
  interface Props {
    hops: readonly TraceHop[];
    /** The index of the first hop of the reply. */
    firstReplyIndex: number;
    /** The index of the selected hop, whose ACLs are shown, or -1. */
    selectedIndex: number;
    onChoose: (hop: TraceHop, index: number) => void;
  }
  let { hops, firstReplyIndex, selectedIndex, onChoose }: Props = $props();

  const words = networkWords.trace;

  /**
   * An attachment that scrolls to the focused hop, or else to the last one that the packet reached, which a short dock
   * would otherwise hide. It runs on every resize, because rows then wrap differently.
   */
  function keepHopInView(list: HTMLElement): () => void {
    const lastReachedIndex = hops.findLastIndex(({ state }) => state !== 'unreached');
    const resizeObserver = new ResizeObserver(() => {
      const row = list.querySelector('li:focus-within') ?? list.children[lastReachedIndex];
      if (row instanceof HTMLElement) list.scrollTop = row.offsetTop + row.offsetHeight + 4 - list.clientHeight;
    });
    resizeObserver.observe(list);
    return () => resizeObserver.disconnect();
  }
</script>

<ol aria-label={words.hopListLabel} {@attach keepHopInView}>
  {#each hops as hop, index (index)}
    <li class={hop.state} class:explained={index === selectedIndex}>
      <button onclick={() => onChoose(hop, index)}>
        <span class="number">{index + 1}<span class="unseen">, {words.states[hop.state]}</span></span>
        <b class="cut">{hop.name}</b>
        <span class="cut where">{words.hopLocation(hop.kind, hop.node, index >= firstReplyIndex)}</span>
        <span class="text"><Unbroken text={hop.text} /></span>
        <code>{hop.stage}</code>
      </button>
    </li>
  {/each}
</ol>

<style>
  ol {
    container: hops / inline-size;
    position: relative;
    display: grid;
    grid-template-columns: 24px fit-content(22%) fit-content(24%) minmax(0, 1fr) auto;
    align-content: start;
    column-gap: 10px;
    padding: 6px 8px;
    overflow-y: auto;
  }
  li,
  button {
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
  }
  li {
    position: relative;
    border-radius: var(--r-4);
  }
  li + li::before {
    content: '';
    position: absolute;
    left: 15px;
    top: -5px;
    height: 10px;
    border-left: 2px solid var(--accent);
  }
  li.unreached::before {
    border-left: 2px dotted var(--edge);
  }
  button {
    align-items: start;
    padding: 5px 0;
    border: 0;
    background: none;
    font: var(--t-12) var(--sans);
    text-align: left;
    outline-offset: -2px;
    cursor: pointer;
  }
  li:hover {
    background: var(--hover);
  }
  .number {
    position: relative;
    min-width: 16px;
    margin-left: 8px;
    border-radius: 8px;
    background: var(--accent);
    color: var(--on-accent);
    font: var(--strong) var(--t-11) var(--sans);
    text-align: center;
  }
  .where,
  code,
  .unreached button {
    color: var(--ink-3);
  }
  .text {
    overflow-wrap: anywhere;
  }
  code {
    padding-right: 8px;
    font-size: 11px;
  }
  li.explained {
    background: var(--accent-soft);
  }
  li.dropped {
    background: var(--danger-soft);
  }
  .dropped .number {
    background: var(--danger);
    color: var(--surface);
  }
  .dropped .text {
    color: var(--danger);
    font-weight: var(--strong);
  }
  li.unknown {
    background: var(--warn-soft);
  }
  .unknown .number {
    background: var(--warn);
    color: var(--surface);
  }
  .dropped .where,
  .dropped code,
  .unknown .where,
  .unknown code {
    color: var(--ink-2);
  }
  .unreached .number {
    background: none;
    box-shadow: inset 0 0 0 1px var(--edge);
    color: var(--ink-3);
  }
  @container hops (max-width: 520px) {
    code {
      display: none;
    }
  }
</style>
