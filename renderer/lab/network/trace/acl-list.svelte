<script lang="ts">
  import { isDropping } from '../../../../shared/network/acl-order.ts';
  import type { Acl, LogicalNetwork } from '../../../../shared/network/network.ts';
  import type { TraceHop } from '../../../../shared/network/trace.ts';
  import { networkWords } from '../words.ts';
  import { listHopAcls, describeAclAction, inferAclResult } from './acl-results.ts';

  /**
   * The list in the dock's Trace tab with the ACLs of one switch on the traced packet's path (a hop). They are in
   * evaluation order, each with what it did to the packet.
   */
  interface Props {
    network: LogicalNetwork;
    hop: TraceHop;
  }
  let { network, hop }: Props = $props();

  const words = networkWords.trace;
  const hopAcls = $derived(listHopAcls(network, hop));
  const matchedAcls = $derived(hopAcls.filter(({ id }) => hop.matched.includes(id)));
  /**
   * The directions to list. If ACLs have matched, only their directions are listed, because an ACL competes only with
   * others of its direction.
   */
  const directions = $derived(
    ['from-lport', 'to-lport'].filter((direction) => {
      const relevantAcls = matchedAcls.length > 0 ? matchedAcls : hopAcls;
      return relevantAcls.some((acl) => acl.direction === direction);
    }),
  );
  /**
   * Describes the port groups that an ACL belongs to, except those that its match already names, as in
   * `outport == @web`.
   */
  const describeGroups = ({ id, match }: Acl) =>
    network.portGroups
      .flatMap(({ name, acls }) =>
        acls.includes(id) && !match.split(/[^@\w.]/).includes(`@${name}`) ? words.group(name) : [],
      )
      .join(' · ');

  /** An attachment that scrolls the matching row into view. It scrolls only this list, not the page around it. */
  function scrollTo(row: HTMLElement): () => void {
    const list = row.closest('section');
    const resizeObserver = new ResizeObserver(() => {
      // Align the row with the bottom of the list, or with the top if the row is taller than the list.
      if (list !== null) list.scrollTop = row.offsetTop + Math.min(0, row.offsetHeight + 8 - list.clientHeight);
    });
    resizeObserver.observe(list ?? row);
    return () => resizeObserver.disconnect();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<section aria-label={words.acls(hop.name)} tabindex="0">
  {#each directions as direction (direction)}
    <h3>
      <span class="cut">{words.acls(hop.name)}</span>
      <small class="cut">{direction}</small>
    </h3>
    <ol>
      {#each hopAcls.filter((acl) => acl.direction === direction) as acl (acl.id)}
        {@const result = inferAclResult(acl, hopAcls, hop)}
        {@const groups = describeGroups(acl)}
        {@const drops = isDropping(acl)}
        <li class={result} class:drops {@attach result === 'matches' ? scrollTo : undefined}>
          <code>{acl.priority}</code>
          <span class="rule">
            {#if acl.name !== ''}<span class="name">{acl.name}</span>{/if} <span>{describeAclAction(acl)}</span>
          </span>
          <span class="result">{words.results[result]}</span>
          <span class="match">
            <code>{acl.match}</code>
            {#if groups !== ''}<span>{groups}</span>{/if}
          </span>
        </li>
      {/each}
    </ol>
  {/each}
</section>

<style>
  section {
    position: relative;
    padding: 4px 8px 8px;
    overflow-y: auto;
    border-left: 1px solid var(--line);
    outline-offset: -2px;
  }
  h3 {
    display: flex;
    justify-content: space-between;
    gap: 12px;
    padding: 6px 8px 4px;
    color: var(--ink-2);
    font: var(--strong) var(--t-12) var(--sans);
  }
  small {
    color: var(--ink-3);
    font: var(--regular) var(--t-11) var(--sans);
  }
  li {
    display: grid;
    grid-template-columns: 38px minmax(0, 1fr) auto;
    gap: 2px 8px;
    padding: 4px 8px;
    border-radius: var(--r-4);
    color: var(--ink-3);
    font: var(--t-12) var(--sans);
  }
  .result {
    text-align: right;
    white-space: nowrap;
  }
  .matches {
    --mark: var(--accent);
    background: var(--accent-soft);
    color: var(--ink);
  }
  .matches.drops {
    --mark: var(--danger);
    background: var(--danger-soft);
  }
  .matches .name,
  .matches .result {
    font-weight: var(--strong);
  }
  .matches .result {
    color: var(--mark);
  }
  .unparsed .result {
    color: var(--danger);
  }
  .rule,
  .match {
    display: flex;
    flex-wrap: wrap;
    gap: 0 8px;
    overflow-wrap: anywhere;
  }
  .match {
    grid-column: 1 / -1;
    color: var(--ink-2);
    font-size: 11px;
    justify-content: space-between;
  }
  .match code {
    font-size: inherit;
  }
</style>
