<script lang="ts">
  import { formatDiskSize } from '../../../shared/text/disk-size.ts';

  /** A line of the disk space dialog that the user can select for removal. */
  interface Props {
    title: string;
    note: string;
    bytes: number | null;
    checked: boolean;
    disabled: boolean;
    onChange: (checked: boolean) => void;
  }
  let { title, note, bytes, checked, disabled, onChange }: Props = $props();
</script>

<label class:disabled>
  <input type="checkbox" {checked} {disabled} onchange={(event) => onChange(event.currentTarget.checked)} />
  <b>{title}</b>
  <b class="size">{formatDiskSize(bytes)}</b>
  <span class="sub t12">{note}</span>
</label>

<style>
  label {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr) auto;
    column-gap: 8px;
    padding: 6px 0;
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  .disabled {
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
  .size {
    font-variant-numeric: tabular-nums;
  }
  span {
    grid-column: 2;
  }
</style>
