<script lang="ts">
  import { getDesktopLink } from '../lib/desktop-link.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Mark from '../parts/mark.svelte';
  import RichText from '../parts/rich-text.svelte';

  /**
   * The bars about the app itself. One appears while the backend is unreachable or refuses this page, with a button to
   * reconnect. The others are the notices of the desktop app, about a crash of the backend or about quitting.
   */
  const shell = getShell();
  const desktop = getDesktopLink();
  const markBySeverity = { progress: 'run', warning: 'warn', error: 'danger' } as const;
  const state = $derived(shell.client.state);
  const notices = $derived(desktop?.notices ?? []);
  // A backend that is no longer restarted has a notice of its own, which "Reconnecting…" would contradict.
  const isAway = $derived(
    (state === 'away' || state === 'refused') && !notices.some(({ severity }) => severity === 'error'),
  );
</script>

<div role="status" class="away">
  {#each notices as { subject, severity, text, buttons } (subject)}
    <div class="bar {severity}">
      <Mark kind={markBySeverity[severity]} />
      <span class="grow text">{text}</span>
      {#each buttons as { action, label } (action)}
        <Button small onclick={() => desktop?.act(action)}>{label}</Button>
      {/each}
    </div>
  {/each}
  {#if isAway}
    <div class="bar warning">
      <Mark kind="warn" />
      <span class="grow">
        <RichText text={state === 'refused' ? shell.client.refusalMessage : words.connection.backendUnresponsive} />
      </span>
      <Button small onclick={() => shell.client.reconnectNow()}>{words.connection.reconnectNow}</Button>
    </div>
  {/if}
</div>

<style>
  .bar {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 6px 16px;
    border-bottom: 1px solid var(--line);
    background: var(--surface);
  }
  .warning {
    border-color: var(--warn-line);
    background: var(--warn-soft);
  }
  .error {
    border-color: var(--danger-line);
    background: var(--danger-soft);
  }
  .text {
    overflow-wrap: anywhere;
  }
</style>
