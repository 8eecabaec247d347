<script lang="ts">
  import type { ValidationProblem } from '../../shared/walkthrough/walkthrough.ts';
  import { words } from '../lib/words.ts';
  import Notice from '../parts/notice.svelte';
  import RichText from '../parts/rich-text.svelte';

  /** A notice that lists the validation errors or warnings of a walkthrough or experiment file, by line. */
  interface Props {
    /** The heading. In the walkthrough pane, it says which version of the file is shown instead. */
    title: string;
    problems: readonly ValidationProblem[];
  }
  let { title, problems }: Props = $props();
</script>

<Notice kind="warn" {title}>
  <ul>
    {#each problems as { line, message, fix }, index (index)}
      <li><RichText text="{words.walkthrough.errorAtLine(line, message)} {fix ?? ''}" /></li>
    {/each}
  </ul>
</Notice>

<style>
  li {
    margin-top: 4px;
    overflow-wrap: anywhere;
  }
</style>
