<script lang="ts">
  import type { MemberView } from '../../../shared/model/member-view.ts';
  import type { NodeView } from '../../../shared/model/node.ts';
  import { isOnline, listCommonMemberFacts, listDistinctMemberFacts } from '../../lib/members.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';

  /**
   * The side panel's table of the cluster's members, as the product reports them. Two things can stop responding. If a
   * member's node does, the column "responds" says so. If the source of the member list does, the rows show its last
   * response, with the time.
   */
  interface Props {
    members: readonly MemberView[];
    /** The lab's nodes. A member that is not among them has lost its container. */
    nodes: readonly NodeView[];
    /** Removes a member that has no node from the cluster. Null while that is not possible. */
    onRemove: ((member: string) => void) | null;
  }
  let { members, nodes, onRemove }: Props = $props();

  const lab = getLab();
  const words = labWords.lab.columns;
  /**
   * Whether the product reports further facts about members. If so, the table has its rich form: a column says whether
   * the node responds, in place of the address. Each member's own facts get a second row, and facts common to all
   * members are shown once below the table.
   */
  const hasExtraFacts = $derived(members.some(({ message, facts }) => message !== undefined || facts !== undefined));
  const commonFacts = $derived(listCommonMemberFacts(members));
  /**
   * Whether a member's status is bad and current. It is `outdated` if the product has not checked the member again yet.
   */
  const hasBadStatus = ({ status, outdated }: MemberView): boolean =>
    status !== null && !isOnline(status) && outdated !== true;
  const findNode = (member: MemberView): NodeView | undefined => nodes.find(({ name }) => name === member.name);
</script>

<div class="members" class:rich={hasExtraFacts}>
  <table>
    <thead>
      <tr>
        <th scope="col">{words.name}</th>
        {#if !hasExtraFacts}<th scope="col" class="address">{words.address}</th>{/if}
        <th scope="col">{words.role}</th><th scope="col">{words.status}</th>
        {#if hasExtraFacts}<th scope="col">{words.responds}</th>{/if}
      </tr>
    </thead>
    <tbody>
      {#each members as member (member.name)}
        {@const node = findNode(member)}
        {@const isNodeResponding = node?.answers.answers}
        {@const respondsText = isNodeResponding ? words.respondsYes : words.respondsNo}
        {@const distinctFacts = hasExtraFacts ? listDistinctMemberFacts(member, members) : []}

        {@const isMemberListStale = !member.answers}
        <tr class:old={isMemberListStale}>
          <td class="name">
            {#if node !== undefined}
              <button onclick={() => lab.selectNode(member.name)}>{member.name}</button>
            {:else}
              <b>{member.name}</b><span class="sub">{words.noContainer}</span>
            {/if}
          </td>
          {#if !hasExtraFacts}<td class="address"><code>{member.address}</code></td>{/if}
          <td class="role">{member.role}</td>
          <td class:odd={hasExtraFacts && hasBadStatus(member)}>
            {member.status ?? ''}
            {#if isMemberListStale && member.observedAt !== null}<span>
                {labWords.past.asOfTime(member.observedAt, null)}
              </span>{/if}
            {#if onRemove !== null && node === undefined}
              <button aria-label={words.removeNode(member.name)} onclick={() => onRemove(member.name)}>
                {words.remove}
              </button>
            {/if}
          </td>
          {#if hasExtraFacts}
            <td>{node === undefined ? '' : respondsText}</td>
          {/if}
        </tr>
        {#if distinctFacts.length > 0}
          <tr class="more" class:old={isMemberListStale}><td colspan="4">{distinctFacts.join(' · ')}</td></tr>
        {/if}
      {/each}
    </tbody>
  </table>
  {#if hasExtraFacts && commonFacts.length > 0}<p class="all">
      <b>{labWords.lab.allMembers}</b>
      {commonFacts.join(' · ')}
    </p>{/if}
</div>

<style>
  .members {
    overflow-x: auto;
  }
  table {
    width: 100%;
    border-collapse: collapse;
    font-size: 12px;
    line-height: 16px;
  }
  th {
    padding: 2px 8px 4px 0;
    color: var(--ink-3);
    font: var(--regular) var(--t-11) var(--sans);
    text-align: left;
  }
  td {
    padding: 5px 6px 5px 0;
    border-top: 1px solid var(--line);
    vertical-align: top;
    white-space: nowrap;
  }
  td:last-child {
    padding-right: 0;
    font-size: 11px;
  }
  .rich td,
  .rich th {
    padding-right: 12px;
  }
  .rich tr > :last-child {
    padding-right: 0;
  }
  .rich td:last-child {
    font-size: 12px;
  }
  .rich .role {
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .members .more td {
    padding: 0 0 5px;
    border-top: 0;
    color: var(--ink-3);
    font-size: 11px;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .odd {
    color: var(--warn);
    font-weight: var(--strong);
  }
  .all {
    padding-top: 6px;
    border-top: 1px solid var(--line);
    color: var(--ink-3);
    font: var(--regular) var(--t-11) var(--sans);
    overflow-wrap: anywhere;
  }
  .all b {
    font-weight: var(--strong);
  }
  .name {
    min-width: 64px;
    white-space: normal;
    overflow-wrap: anywhere;
  }
  .address code {
    font-size: 11px;
  }
  .old td {
    color: var(--ink-3);
  }
  span {
    display: block;
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    font: var(--strong) var(--t-12) var(--sans);
    text-align: left;
    cursor: pointer;
  }
  button:hover {
    text-decoration: underline;
  }
  @media (max-width: 1200px) {
    /* Hide the address, which would leave no room for the status. The node's panel shows it too. */
    .address {
      display: none;
    }
  }
</style>
