<script lang="ts" module>
  export type { GlyphKind } from './kinds.ts';
</script>

<script lang="ts">
  import type { GlyphKind } from './kinds.ts';
  import { words } from '../lib/words.ts';

  /**
   * The icon for the role or state of a replica, such as leader, voter or stopped. The shapes are in `sprite.svelte`.
   */
  interface Props {
    kind: GlyphKind;
    /** The size in pixels: 22 in cards, 16 in lists, 14 in legends. */
    size?: number;
    /** For screen readers, e.g. `OVN NB on node-2: follower, term 3`. Omit it if there is a label beside the glyph. */
    ariaLabel?: string;
    /** Whether this replica names a different leader than the other replicas. */
    disagreesAboutLeader?: boolean;
  }
  let { kind, size = 16, ariaLabel, disagreesAboutLeader = false }: Props = $props();

  const tone = $derived.by(() => {
    if (disagreesAboutLeader || kind === 'candidate') return 'warn';
    if (kind === 'leader' || kind === 'active') return 'lead';
    return ['unknown', 'gone', 'stopped', 'none'].includes(kind) ? 'off' : 'plain';
  });
</script>

<svg
  class="glyph {tone}"
  class:pulse={kind === 'candidate'}
  width={size}
  height={size}
  viewBox="0 0 16 16"
  role={ariaLabel === undefined ? undefined : 'img'}
  aria-label={ariaLabel}
  aria-hidden={ariaLabel === undefined ? 'true' : undefined}
>
  <title>{ariaLabel ?? words.glyph[kind]}</title>
  <use href="#g-{kind}" />
</svg>

<style>
  .glyph {
    flex: none;
    display: block;
    color: var(--ink-2);
    transition: color var(--m-state) var(--ease);
  }
  .lead {
    color: var(--accent);
  }
  .warn {
    color: var(--warn);
  }
  .off {
    color: var(--ink-3);
  }
</style>
