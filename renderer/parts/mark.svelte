<script lang="ts" module>
  export type { MarkKind } from './kinds.ts';
</script>

<script lang="ts">
  import type { MarkKind } from './kinds.ts';
  /** The status icon of a verdict or a step, e.g. a check or a spinner. The shapes are in `sprite.svelte`. */
  interface Props {
    kind: MarkKind;
    /** The size in pixels. */
    size?: number;
    /** The accessible name. Omit it if there is a label beside the mark. */
    name?: string;
  }
  let { kind, size = 16, name }: Props = $props();
</script>

<svg
  class="mark {kind}"
  class:spin={kind === 'run'}
  width={size}
  height={size}
  viewBox="0 0 16 16"
  role={name === undefined ? undefined : 'img'}
  aria-label={name}
  aria-hidden={name === undefined ? 'true' : undefined}
>
  <use class="moving" href="#m-{kind}" />
  <!-- The styles show this instead of the spinner if the user prefers reduced motion. -->
  {#if kind === 'run'}<use class="still" href="#m-run-still" />{/if}
</svg>

<style>
  .mark {
    flex: none;
    display: block;
  }
  .ok {
    color: var(--ok);
  }
  .warn {
    color: var(--warn);
  }
  .danger {
    color: var(--danger);
  }
  .run,
  .next {
    color: var(--accent);
  }
  .todo,
  .stopped {
    color: var(--ink-3);
  }
  .still {
    display: none;
  }
  @media (prefers-reduced-motion: reduce) {
    .run .moving {
      display: none;
    }
    .still {
      display: inline;
    }
  }
</style>
