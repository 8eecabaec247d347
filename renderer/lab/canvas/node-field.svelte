<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { HTMLAttributes } from 'svelte/elements';
  import type { FieldTone, ReplicaFill } from './role.ts';

  /**
   * A field in the middle row of a node's card on the canvas. It shows a role, a route, a member status or a
   * replication position.
   */
  interface Props extends HTMLAttributes<HTMLElement> {
    /** `button` if it can be clicked. */
    as?: 'button' | 'div';
    /** The kind of field, which is also its CSS class. `history` is the replication position. */
    of: 'role' | 'route' | 'member' | 'history';
    tone: FieldTone;
    /** The small first line. */
    name: string;
    /** The second line, if there is room for it. */
    word?: string | undefined;
    /** Only the replicas of the drawn database are filled. */
    fill?: ReplicaFill | null;
    /** Whether the field's replica is selected. */
    isSelected?: boolean;
    /** The icon is left of both lines, or above the first if there is no second. */
    icon?: Snippet;
  }
  let {
    as = 'div',
    of: kind,
    tone,
    name,
    word: detail,
    fill = null,
    isSelected = false,
    icon,
    ...rest
  }: Props = $props();
</script>

<svelte:element
  this={as}
  class={[
    'cell',
    kind,
    tone,
    fill,
    {
      'two-lines': detail !== undefined,
      'no-icon': icon === undefined,
      chosen: isSelected,
    },
    // xyflow does not start a drag on an element with this class.
    { nodrag: as === 'button' },
  ]}
  {...rest}
>
  {@render icon?.()}
  <span class="cut">{name}</span>
  {#if detail !== undefined}<em class="cut">{detail}</em>{/if}
</svelte:element>

<style>
  .cell {
    display: flex;
    flex-direction: column;
    align-items: center;
    justify-content: center;
    gap: 3px;
    padding: 2px 0;
    border: 0;
    border-left: 1px solid var(--line);
    background: none;
    color: var(--ink-2);
    text-align: left;
    min-width: 0;
  }
  .cell:first-child {
    border-left: 0;
  }
  .two-lines {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    grid-template-rows: 1fr 14px 16px 1fr;
    gap: 0 7px;
    align-items: center;
    justify-content: stretch;
    padding: 0 2px 0 12px;
  }
  .no-icon {
    column-gap: 0;
  }
  /* Reduce the spacing, so that the text of three databases fits into a narrow card. */
  @container roles (max-width: 310px) {
    .two-lines {
      padding-left: 5px;
    }
    .two-lines:not(.no-icon) {
      column-gap: 4px;
    }
  }
  .two-lines :global(svg) {
    grid-row: 2 / span 2;
  }
  span {
    grid-row: 2;
    grid-column: 2;
    max-width: 100%;
    font-size: 11px;
    line-height: 14px;
    color: var(--ink-3);
  }
  em {
    grid-row: 3;
    grid-column: 2;
    font-style: normal;
    font-size: 12px;
    line-height: 16px;
  }
  .lead em {
    color: var(--accent);
    font-weight: var(--strong);
  }
  .warn {
    background: var(--warn-soft);
  }
  .warn em {
    color: var(--warn);
  }
  .warn span {
    color: var(--ink-2);
  }
  .off em {
    color: var(--ink-3);
  }
  button {
    cursor: pointer;
  }
  button:hover {
    background: var(--hover);
  }
  /* The accent is kept for the drawn database. */
  .role.lead:not(.leading) :global(:is(em, svg)) {
    color: var(--ink-2);
  }
  .cell.leading {
    background: var(--accent);
  }
  .cell.leading :global(:is(span, em, svg)) {
    color: var(--on-accent);
  }
  .cell.voting {
    background: var(--accent-soft);
  }
  .cell.copying {
    background: color-mix(in srgb, var(--accent-soft) 45%, var(--surface));
  }
  .cell:is(.voting, .copying) :global(:is(em, svg)) {
    color: var(--accent);
  }
  .chosen {
    box-shadow: inset 0 0 0 2px var(--accent);
  }
</style>
