<script lang="ts">
  import type { Snippet } from 'svelte';

  /** A radio button with a title and an explanatory note. */
  interface Props {
    /** The name of the radio group. Only one choice of a group can be selected. */
    group: string;
    title: string;
    /** What the choice means, or why it cannot be selected. */
    note?: string;
    checked: boolean;
    disabled?: boolean;
    onChoose: () => void;
    /** Controls that belong to this choice. They are only shown while it is selected. */
    children?: Snippet;
  }
  let { group, title, note = '', checked, disabled = false, onChoose, children }: Props = $props();
  const id = $props.id();
</script>

<div class="choice" class:checked class:disabled>
  <label>
    <input
      type="radio"
      name={group}
      {checked}
      {disabled}
      aria-labelledby="{id}-title"
      aria-describedby="{id}-note"
      onchange={onChoose}
    />
    <b id="{id}-title">{title}</b>
    <span id="{id}-note" class="sub t12">{note}</span>
  </label>
  {#if checked && children !== undefined}<div class="more">{@render children()}</div>{/if}
</div>

<style>
  .choice {
    border-radius: var(--r-4);
  }
  .choice:hover:not(.disabled) {
    background: var(--hover);
  }
  .choice.checked:not(.disabled) {
    background: var(--accent-soft);
  }
  label {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    column-gap: 8px;
    padding: 6px 8px;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  .disabled label {
    color: var(--ink-3);
    cursor: default;
  }
  input {
    grid-row: span 2;
    width: 16px;
    height: 16px;
    margin: 2px 0 0;
    accent-color: var(--accent);
  }
  .more {
    padding: 0 8px 8px 32px;
  }
</style>
