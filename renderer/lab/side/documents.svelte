<script lang="ts">
  import FileText from '@lucide/svelte/icons/file-text';
  import type { LabDocument } from '../../../shared/model/recipe.ts';
  import Icon from '../../parts/icon.svelte';
  import { labWords } from '../words.ts';
  import Section from './section.svelte';

  /** The side panel's list of the files that a lab or a node was created from. A click opens a file. */
  interface Props {
    title: string;
    documents: readonly LabDocument[];
    onOpen: (name: string) => void;
  }
  let { title, documents, onOpen }: Props = $props();
  const words = labWords.creation;
</script>

<Section {title}>
  <ul>
    {#each documents as { name, node } (name)}
      <li>
        <button onclick={() => onOpen(name)} title={words.showFile(name)}>
          <Icon icon={FileText} size={14} /><code>{name}</code>
          <span class="dim">{node ?? words.forAnotherLab}</span>
        </button>
      </li>
    {/each}
  </ul>
</Section>

<style>
  li + li {
    border-top: 1px solid var(--line);
  }
  button {
    display: flex;
    align-items: center;
    gap: 8px;
    width: 100%;
    min-height: 28px;
    padding: 4px 0;
    border: 0;
    background: none;
    font-size: 12px;
    line-height: 16px;
    text-align: left;
    cursor: pointer;
  }
  button:hover {
    background: var(--hover);
  }
  code {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  span {
    flex: none;
    font-size: 11px;
  }
  button :global(svg) {
    flex: none;
    color: var(--ink-3);
  }
</style>
