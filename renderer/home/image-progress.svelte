<script lang="ts">
  import type { ImageBuildProgress } from '../../shared/model/stored-image.ts';
  import { words } from '../lib/words.ts';

  /** The progress of a recipe's image build: one segment for each part, and the latest line of output. */
  interface Props {
    recipeTitle: string;
    progress: ImageBuildProgress;
  }
  let { recipeTitle, progress }: Props = $props();
  const parts = $derived(Array.from({ length: progress.partCount }, (_, index) => index + 1));
</script>

<div class="progress">
  <span
    class="segments"
    role="progressbar"
    aria-label={words.home.imageProgressLabel(recipeTitle)}
    aria-valuemin={0}
    aria-valuemax={progress.partCount}
    aria-valuenow={progress.part - 1}
    aria-valuetext={words.home.imageProgress(progress.part, progress.partCount)}
  >
    {#each parts as part (part)}<i class:done={part < progress.part} class:running={part === progress.part}></i>{/each}
  </span>
  <span class="sub t12 cut" title={progress.line}>{progress.line}</span>
</div>

<style>
  .progress {
    display: flex;
    align-items: center;
    gap: 8px;
    height: 16px;
  }
  .segments {
    display: flex;
    flex: none;
    gap: 2px;
  }
  i {
    width: 14px;
    height: 4px;
    border-radius: 2px;
    background: var(--line-2);
  }
  .done {
    background: var(--accent);
  }
  .running {
    background: color-mix(in srgb, var(--accent) 45%, var(--surface));
  }
</style>
