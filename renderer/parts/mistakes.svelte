<script lang="ts">
  import type { ValidationProblem } from '../../shared/walkthrough/walkthrough.ts';
  import Mark from './mark.svelte';
  import RichText from './rich-text.svelte';

  interface Props {
    problems: readonly (ValidationProblem & { readonly file: string })[];
    kind?: 'danger' | 'warn';
  }
  let { problems, kind = 'danger' }: Props = $props();
</script>

<!-- A list of validation errors or warnings in files, each with its position and its fix. -->
<ol>
  {#each problems as { file, line, column, message, fix = '' }, index (index)}
    {@const [fixSentence = '', ...fixExampleLines] = fix.split('\n')}
    <li>
      <Mark {kind} size={16} />
      <code class="place">{file}:{line}:{column}</code>
      <div>
        <RichText text={`${message} ${fixSentence}`} />
        {#if fixExampleLines.length > 0}<pre>{fixExampleLines.join('\n')}</pre>{/if}
      </div>
    </li>
  {/each}
</ol>

<style>
  ol {
    display: grid;
    gap: 6px;
  }
  li {
    display: grid;
    grid-template-columns: 16px max-content minmax(0, 1fr);
    gap: 0 8px;
    overflow-wrap: anywhere;
  }
  li > :global(svg) {
    margin-top: 2px;
  }
  .place {
    max-width: 240px;
  }
  pre {
    margin: 4px 0 0;
    font: 12px/16px var(--mono);
    white-space: pre-wrap;
  }
</style>
