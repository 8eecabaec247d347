<script lang="ts">
  /** A search field that filters a list on the home page. */
  interface Props {
    /** The field's accessible name, which is also its placeholder. */
    name: string;
    value: string;
  }
  let { name, value = $bindable() }: Props = $props();
</script>

<input type="search" aria-label={name} placeholder={name} spellcheck="false" bind:value />

<style>
  input {
    width: 180px;
    height: 24px;
    padding: 0 8px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
    font-size: 12px;
  }
  input::placeholder {
    color: var(--ink-3);
  }
</style>
