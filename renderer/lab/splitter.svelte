<script lang="ts">
  import { findShortcut } from '../lib/keys.ts';

  /** A divider of the lab screen that resizes a panel, by dragging or with the arrow keys. */
  interface Props {
    /** `x` is between two columns, `y` between two rows. */
    axis: 'x' | 'y';
    label: string;
    /** The size of the resized panel, in CSS pixels. */
    size: number;
    /** By default, the splitter resizes the panel after it: on its right, or below it. */
    resizesPanelBefore?: boolean;
    min: number;
    max: number;
    /** Receives the new size, or null to reset it to the default. */
    onResize: (size: number | null) => void;
  }
  let { axis, label, size, resizesPanelBefore = false, min, max, onResize }: Props = $props();

  const keyStepPx = 16;
  const primaryMouseButton = 0;
  /** The pointer's position and the panel's size when the drag began. Null while nothing is dragged. */
  let dragStart: { position: number; size: number } | null = null;
  const clamp = (value: number): number => Math.round(Math.max(min, Math.min(max, value)));
  const getPosition = (event: PointerEvent): number => (axis === 'x' ? event.clientX : event.clientY);

  function onpointerdown(event: PointerEvent): void {
    if (event.button !== primaryMouseButton) return;
    (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
    dragStart = { position: getPosition(event), size };
    event.preventDefault();
  }
  function onpointermove(event: PointerEvent): void {
    if (dragStart === null) return;
    const distance = getPosition(event) - dragStart.position;
    onResize(clamp(dragStart.size + (resizesPanelBefore ? distance : -distance)));
  }
  function onkeydown(event: KeyboardEvent): void {
    const arrowKeys = axis === 'x' ? ['ArrowLeft', 'ArrowRight'] : ['ArrowUp', 'ArrowDown'];
    const [growKey, shrinkKey] = resizesPanelBefore ? arrowKeys.toReversed() : arrowKeys;
    const shortcut = findShortcut('splitter', event);
    if (shortcut === 'move' && event.key === growKey) onResize(clamp(size + keyStepPx));
    else if (shortcut === 'move' && event.key === shrinkKey) onResize(clamp(size - keyStepPx));
    else if (shortcut === 'reset') onResize(null);
    else return;
    event.preventDefault();
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
<div
  class="splitter {axis}"
  role="separator"
  tabindex="0"
  aria-label={label}
  aria-orientation={axis === 'x' ? 'vertical' : 'horizontal'}
  aria-valuenow={size}
  aria-valuemin={min}
  aria-valuemax={max}
  title="Drag; double-click resets"
  {onpointerdown}
  {onpointermove}
  onpointerup={() => (dragStart = null)}
  onpointercancel={() => (dragStart = null)}
  ondblclick={() => onResize(null)}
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
