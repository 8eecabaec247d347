<script lang="ts">
  import type { JoinMistake } from '../../../shared/model/forming.ts';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import StepLine from '../../parts/step-line.svelte';
  import Unbroken from '../../parts/unbroken.svelte';

  /** A bootstrap or a join that has gone wrong: the command, the product's error, and what that means. */
  interface Props {
    mistake: JoinMistake;
    isSevere: boolean;
  }
  let { mistake, isSevere }: Props = $props();
</script>

<StepLine
  mark={isSevere ? 'danger' : 'warn'}
  status="mistake"
  title={mistake.title}
  aside={mistake.at === undefined ? '' : formatTimeOfDay(mistake.at)}
  command={mistake.command}
  isStrong
>
  {#if mistake.quote}<samp>{mistake.quote.text}</samp>{/if}
  {#if mistake.meaning}<p><Unbroken text={mistake.meaning} /></p>{/if}
</StepLine>

<style>
  samp {
    display: block;
    max-height: 99px;
    margin-top: 6px;
    padding: 6px 10px;
    overflow: auto;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    font: 12px/17px var(--mono);
    overflow-wrap: anywhere;
  }
  p {
    margin-top: 6px;
  }
</style>
