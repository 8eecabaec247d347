<script lang="ts">
  import type { WalkthroughBlock } from '../../shared/walkthrough/walkthrough.ts';
  import { words } from '../lib/words.ts';
  import Checks from './checks.svelte';
  import Command from './command.svelte';
  import Inline from './inline.svelte';
  import Question from './question.svelte';
  import Self from './blocks.svelte';

  /**
   * Renders the parsed Markdown blocks of a walkthrough step in the pane, including its commands, checks, questions and
   * collapsible parts.
   */
  interface Props {
    blocks: readonly WalkthroughBlock[];
  }
  let { blocks }: Props = $props();
</script>

{#each blocks as block, index (index)}
  {#if block.type === 'paragraph' || block.type === 'heading'}
    <svelte:element this={block.type === 'heading' ? 'h3' : 'p'}><Inline content={block.content} /></svelte:element>
  {:else if block.type === 'list'}
    <svelte:element this={block.ordered ? 'ol' : 'ul'} class="list" start={block.start}>
      {#each block.items as item, itemIndex (itemIndex)}<li><Self blocks={item} /></li>{/each}
    </svelte:element>
  {:else if block.type === 'quote'}<blockquote><Self blocks={block.blocks} /></blockquote>
  {:else if block.type === 'table'}
    <div class="wide">
      <table>
        <thead>
          <tr>
            {#each block.head as cell, column (column)}<th><Inline content={cell} /></th>{/each}
          </tr>
        </thead>
        <tbody>
          {#each block.rows as row, rowIndex (rowIndex)}
            <tr>
              {#each row as cell, column (column)}<td><Inline content={cell} /></td>{/each}
            </tr>
          {/each}
        </tbody>
      </table>
    </div>
  {:else if block.type === 'sample'}<pre>{block.text}</pre>
  {:else if block.type === 'command'}<Command command={block} />
  {:else if block.type === 'checks'}<Checks checks={block.checks} />
  {:else if block.type === 'question'}<Question question={block} />
  {:else if 'blocks' in block}
    <details>
      <summary>{block.title ?? words.walkthrough[block.type]}</summary>
      <div class="folded"><Self blocks={block.blocks} /></div>
    </details>
  {/if}
{/each}

<style>
  p,
  h3,
  li {
    overflow-wrap: anywhere;
  }
  h3 {
    font: var(--strong) var(--t-13) var(--sans);
  }
  .list {
    display: grid;
    gap: 4px;
    padding-left: 20px;
  }
  ul.list {
    list-style: disc;
  }
  ol.list {
    list-style: decimal;
  }
  blockquote {
    display: grid;
    gap: 8px;
    margin: 0;
    padding: 4px 12px;
    border-left: 3px solid var(--line-2);
    color: var(--ink-2);
  }
  .wide {
    overflow-x: auto;
  }
  table {
    border-collapse: collapse;
  }
  th,
  td {
    padding: 4px 12px 4px 0;
    border-bottom: 1px solid var(--line);
    text-align: left;
    vertical-align: top;
  }
  pre {
    overflow-x: auto;
    margin: 0;
    padding: 8px 10px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--term-bg);
    font: 12px/16px var(--mono);
  }
  summary {
    overflow-wrap: anywhere;
    color: var(--ink-2);
    cursor: pointer;
  }
  .folded {
    display: grid;
    gap: 12px;
    padding: 8px 0 0 16px;
  }
</style>
