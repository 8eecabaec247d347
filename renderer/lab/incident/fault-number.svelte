<script lang="ts">
  import { labWords } from '../words.ts';

  /**
   * The numbered badge that appears both beside a fault in the incident's list, and on its node or cut on the canvas.
   */
  interface Props {
    /** The fault's number, counted from 1. */
    number: number;
  }
  let { number }: Props = $props();
</script>

<span class="figures" role="img" aria-label={labWords.incident.faultNumber(number)}>{number}</span>

<style>
  span {
    display: inline-grid;
    flex: none;
    place-items: center;
    min-width: 16px;
    height: 16px;
    padding: 0 3px;
    border-radius: 8px;
    background: var(--ink);
    color: var(--surface);
    font: var(--strong) 11px/16px var(--sans);
  }
</style>
