<script lang="ts">
  import { untrack, type Snippet } from 'svelte';
  import { Dialog } from 'bits-ui';
  import { getDialogLab } from '../lib/dialog-lab.ts';
  import { isComposing } from '../lib/key-press.ts';
  import RichText from './rich-text.svelte';

  /** A modal dialog with a title, a scrolling body and a row of buttons. */
  interface Props {
    open: boolean;
    title: string;
    /** One sentence under the title. */
    lead?: string;
    /** The width in pixels. */
    width?: number;
    /** Called after Esc, or a click outside of the dialog. */
    onClose?: () => void;
    /** Returns the element that gets the focus. The default is the first field or button. */
    focus?: () => HTMLElement | null;
    children: Snippet;
    /** The buttons at the bottom right, with the safe one first. */
    actions?: Snippet;
  }
  let {
    open = $bindable(),
    title,
    lead: description,
    width = 480,
    onClose,
    focus: getInitialFocus,
    children,
    actions,
  }: Props = $props();

  const dialogLab = getDialogLab();
  const lab = $derived(open ? dialogLab?.find() : undefined);
  let previousLab: typeof lab;
  $effect(() => {
    const before = previousLab;
    previousLab = lab;
    if (before?.labId === undefined || before.name !== lab?.name || before.labId === lab.labId) return;
    untrack(() => {
      open = false;
      onClose?.();
      dialogLab?.announceClosing(before.name);
    });
  });

  function autoFocus(event: Event): void {
    const target = getInitialFocus?.();
    if (!target) return;
    event.preventDefault();
    target.focus();
  }

  /** Hides an input method's keys from all handlers, so that its Esc and Enter do not close or submit the dialog. */
  function onkeydowncapture(event: KeyboardEvent): void {
    if (isComposing(event)) event.stopPropagation();
  }
</script>

<Dialog.Root
  bind:open
  onOpenChange={(isOpen) => {
    if (!isOpen) onClose?.();
  }}
>
  <Dialog.Portal>
    <Dialog.Overlay class="dialog-veil" />
    <Dialog.Content
      class="dialog"
      style="width:{width}px"
      onOpenAutoFocus={autoFocus}
      preventScroll={false}
      {onkeydowncapture}
    >
      <Dialog.Title level={2} class="dialog-title">{title}</Dialog.Title>
      {#if description !== undefined}
        <Dialog.Description class="dialog-lead"><RichText text={description} /></Dialog.Description>
      {/if}
      <div class="body">{@render children()}</div>
      {#if actions}<div class="actions">{@render actions()}</div>{/if}
    </Dialog.Content>
  </Dialog.Portal>
</Dialog.Root>

<style>
  :global(.dialog-veil) {
    position: fixed;
    inset: 0;
    z-index: 40;
    background: rgb(0 0 0 / 0.32);
  }
  :global(.dialog) {
    position: fixed;
    /* Centred with margins, because a transform can end between two pixels, which blurs lines. */
    inset: 0;
    margin: auto;
    height: fit-content;
    /* The same z-index as the backdrop, so that the backdrop of a second dialog covers the first dialog. */
    z-index: 40;
    max-width: calc(100vw - 32px);
    max-height: calc(100vh - 48px);
    display: flex;
    flex-direction: column;
    padding: 20px 24px;
    border: 1px solid var(--line);
    border-radius: var(--r-12);
    background: var(--surface);
    box-shadow: var(--e-3);
    outline: none;
  }
  :global(.dialog-title) {
    font: var(--strong) var(--t-15) var(--sans);
    overflow-wrap: anywhere;
  }
  :global(.dialog-lead) {
    margin-top: 2px;
    color: var(--ink-2);
  }
  .body {
    margin: 8px -24px 0;
    padding: 4px 24px;
    overflow: auto;
    min-height: 0;
    /*
     * Shows a line at the top or bottom edge if there is more content in that direction. When scrolled to the end, a
     * background that moves with the content hides the line.
     */
    background:
      linear-gradient(var(--surface) 0 0) top / 100% 2px no-repeat local,
      linear-gradient(var(--surface) 0 0) bottom / 100% 2px no-repeat local,
      linear-gradient(var(--line-2) 0 0) top / 100% 1px no-repeat scroll,
      linear-gradient(var(--line-2) 0 0) bottom / 100% 1px no-repeat scroll;
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    gap: 8px;
    justify-content: flex-end;
    margin-top: 16px;
  }
  @media (max-height: 699px) {
    :global(.dialog) {
      max-height: calc(100vh - 16px);
      padding-block: 16px;
    }
    .actions {
      margin-top: 12px;
    }
  }
</style>
