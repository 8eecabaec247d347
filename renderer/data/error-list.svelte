<script lang="ts">
  import { formatDataError, type DataError } from '../../shared/model/data.ts';

  /** The errors from checking or loading data, one per line, in the load dialog and the load's result. */
  interface Props {
    errors: readonly DataError[];
  }
  let { errors }: Props = $props();
</script>

<ul class="mono t12">
  {#each errors as error, index (index)}<li>{formatDataError(error)}</li>{/each}
</ul>

<style>
  ul {
    display: grid;
    gap: 4px;
    margin: 6px 0 0;
    padding: 0;
    list-style: none;
    overflow-wrap: anywhere;
  }
</style>
