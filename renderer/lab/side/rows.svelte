<script lang="ts">
  interface Row {
    readonly key: string;
    readonly title: string;
    /** Monospaced text beside the title, e.g. an address. */
    readonly code?: string;
    /** Text at the right, e.g. a state. */
    readonly note: string;
    readonly isDown?: boolean;
  }
  interface Props {
    rows: readonly Row[];
    onSelect: (key: string) => void;
  }
  let { rows, onSelect }: Props = $props();
</script>

<!-- A list in the side panel whose rows select something, such as a node, a tunnel or a link. -->
<ul>
  {#each rows as { key, title, code, note, isDown } (key)}
    <li>
      <button onclick={() => onSelect(key)}>{title}</button>
      {#if code !== undefined}<code>{code}</code>{/if}
      <span class={isDown ? 'c-danger' : 'dim'}>{note}</span>
    </li>
  {/each}
</ul>

<style>
  li {
    display: flex;
    gap: 12px;
    align-items: baseline;
    min-height: 26px;
    padding: 4px 0;
    font-size: 12px;
    line-height: 16px;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  span {
    margin-left: auto;
    text-align: right;
  }
  button {
    flex: none;
    max-width: 70%;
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
</style>
