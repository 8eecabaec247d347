<script lang="ts">
  import { keyOf } from '../lib/keys.ts';

  interface Props {
    /** `x` is between two columns, `y` between two rows. */
    axis: 'x' | 'y';
    name: string;
    /** Size in CSS pixels of the part after the splitter, or with `before` of the part before it. */
    size: number;
    before?: boolean;
    min: number;
    max: number;
    onSize: (size: number | null) => void;
  }
  let { axis, name, size, before = false, min, max, onSize }: Props = $props();

  let start: { at: number; size: number } | null = null;
  const clamp = (value: number): number => Math.round(Math.max(min, Math.min(max, value)));
  const along = (event: PointerEvent): number => (axis === 'x' ? event.clientX : event.clientY);

  function onpointerdown(event: PointerEvent): void {
    if (event.button !== 0) return;
    (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
    start = { at: along(event), size };
    event.preventDefault();
  }
  function onpointermove(event: PointerEvent): void {
    if (start !== null) onSize(clamp(start.size + (before ? -1 : 1) * (start.at - along(event))));
  }
  function onkeydown(event: KeyboardEvent): void {
    const keys = axis === 'x' ? ['ArrowLeft', 'ArrowRight'] : ['ArrowUp', 'ArrowDown'];
    const [more, less] = before ? keys.toReversed() : keys;
    const key = keyOf('splitter', event);
    if (key === 'move' && event.key === more) onSize(clamp(size + 16));
    else if (key === 'move' && event.key === less) onSize(clamp(size - 16));
    else if (key === 'reset') onSize(null);
    else return;
    event.preventDefault();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
<div
  class="splitter {axis}"
  role="separator"
  tabindex="0"
  aria-label={name}
  aria-orientation={axis === 'x' ? 'vertical' : 'horizontal'}
  aria-valuenow={size}
  aria-valuemin={min}
  aria-valuemax={max}
  title="Drag; double-click resets"
  {onpointerdown}
  {onpointermove}
  onpointerup={() => (start = null)}
  onpointercancel={() => (start = null)}
  ondblclick={() => onSize(null)}
  {onkeydown}
></div>

<style>
  .splitter {
    position: relative;
    z-index: 8;
    background: var(--line);
    touch-action: none;
  }
  .splitter::after {
    content: '';
    position: absolute;
    inset: -3px;
  }
  .x {
    width: 1px;
    cursor: col-resize;
  }
  .y {
    height: 1px;
    cursor: row-resize;
  }
  .splitter:hover,
  .splitter:focus-visible {
    background: var(--accent);
    outline: none;
    box-shadow: 0 0 0 1px var(--accent);
  }
</style>
