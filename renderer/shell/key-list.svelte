<script lang="ts">
  import { isMac } from '../lib/key-press.ts';
  import { formatShortcut, keyTable, type ShortcutName, type KeyScope } from '../lib/keys.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';

  /** The dialog that lists all keyboard shortcuts by scope. */
  interface Props {
    onClose: () => void;
  }
  let { onClose }: Props = $props();

  let closeButton = $state<HTMLButtonElement | null>(null);
  const lead = `${words.keys.introduction} ${isMac() ? words.keys.macNote : words.keys.backquoteNote}`;
  const scopes = Object.keys(keyTable) as KeyScope[];
  const listShortcuts = <S extends KeyScope>(scope: S) =>
    Object.entries<string>(words.keys.descriptions[scope]).map(([name, description]) => ({
      keys: formatShortcut(scope, name as ShortcutName<S>),
      description,
    }));
</script>

<Dialog open title={words.keys.title} {lead} width={992} {onClose} focus={() => closeButton}>
  <!-- A region that scrolls must be reachable by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div class="scopes" role="group" tabindex="0" aria-label={words.keys.title}>
    {#each scopes as scope (scope)}
      <section>
        <h3>{words.keys.scopeTitles[scope]}</h3>
        <dl>
          {#each listShortcuts(scope) as { keys, description } (keys)}
            <dt><kbd>{keys}</kbd></dt>
            <dd>{description}</dd>
          {/each}
        </dl>
      </section>
    {/each}
  </div>
  {#snippet actions()}<Button bind:element={closeButton} onclick={onClose}>{words.common.close}</Button>{/snippet}
</Dialog>

<style>
  .scopes {
    columns: 3;
    column-gap: 24px;
  }
  section {
    padding-bottom: 12px;
    break-inside: avoid;
  }
  dl {
    display: grid;
    grid-template-columns: 128px minmax(0, 1fr);
    gap: 4px 8px;
    margin-top: 4px;
    font: var(--regular) var(--t-12) var(--sans);
  }
  dd {
    color: var(--ink-2);
  }
  kbd {
    font-size: 11px;
  }
</style>
