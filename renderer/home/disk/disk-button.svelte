<script lang="ts">
  import HardDrive from '@lucide/svelte/icons/hard-drive';
  import { formatDiskSize, sumDiskBytes } from '../../../shared/text/disk-size.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { words } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import type { SnapshotList } from '../../snapshots/snapshot-list.svelte.ts';
  import { groupImages } from './removable.ts';
  import DiskDialog from './disk-dialog.svelte';
  import { ImageList } from './image-list.svelte.ts';

  /** Shows how much disk space the images and snapshots use, and opens the dialog that frees it. */
  interface Props {
    snapshots: SnapshotList;
  }
  let { snapshots }: Props = $props();
  const shell = getShell();
  const images = new ImageList(shell, () => snapshots.all?.length);
  let isDialogOpen = $state(false);

  const parts = $derived(images.all === null || snapshots.all === null ? null : [...images.all, ...snapshots.all]);
  const hasFailed = $derived(images.error !== null || snapshots.error !== null);
  const isShown = $derived(shell.stores.engine?.state === 'ready' && (hasFailed || (parts ?? []).length > 0));
  const label = $derived.by(() => {
    const totalBytes = parts === null ? null : sumDiskBytes(parts);
    if (totalBytes === null) return words.disk.title;
    const oldBytes = sumDiskBytes(groupImages(images.all ?? []).old) ?? 0;
    return words.disk.button(formatDiskSize(totalBytes), oldBytes === 0 ? null : formatDiskSize(oldBytes));
  });

  function open(): void {
    isDialogOpen = true;
    void images.reload();
    void snapshots.reload();
  }
</script>

{#if isShown}<Button small kind="quiet" icon={HardDrive} title={words.disk.tooltip} onclick={open}>{label}</Button>{/if}
{#if isDialogOpen}<DiskDialog {images} {snapshots} onClose={() => (isDialogOpen = false)} />{/if}
