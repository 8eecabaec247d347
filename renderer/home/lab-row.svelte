<script lang="ts">
  import Ellipsis from '@lucide/svelte/icons/ellipsis';
  import { foreignOwner } from '../../shared/model/foreign-owner.ts';
  import type { LabSummary, LabView } from '../../shared/model/lab.ts';
  import { seconds } from '../lib/clock.svelte.ts';
  import { ago } from '../lib/format.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { LabTasks } from '../lib/lab-tasks.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import Mark from '../parts/mark.svelte';
  import type { MenuItem } from '../parts/kinds.ts';
  import Menu from '../parts/menu.svelte';
  import Glyph from '../parts/glyph.svelte';
  import Meter from '../parts/meter.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { snapshotItems } from '../snapshots/items.ts';
  import { SnapshotTasks } from '../snapshots/snapshot-tasks.ts';
  import { rowContent } from './lab-row.ts';
  import { Remedies } from '../lib/remedies.ts';

  interface Props {
    lab: LabSummary;
    /** Whether this row watches its lab, so that its meters are current. */
    live: boolean;
    /** Name of the snapshot that the lab is only partly restored to. */
    restoring: string | undefined;
    onScript: () => void;
  }
  let { lab, live, restoring, onScript }: Props = $props();
  const shell = getShell();
  const tasks = new LabTasks(shell);
  let view = $state.raw<LabView | null>(null);
  let busy = $state(false);

  const name = $derived(lab.name);
  const watched = $derived(live && lab.nodes.some((node) => node.state === 'running'));
  $effect(() => {
    if (!watched) {
      view = null;
      return;
    }
    return shell.client.subscribe('lab', { lab: name, boundPortsOnly: true }, (value) => (view = value));
  });

  const run = $derived(shell.stores.runs?.find((candidate) => candidate.lab === name));
  const engineAnswers = $derived(shell.stores.engine === null || shell.stores.engine.state === 'ready');
  const row = $derived(
    rowContent(lab, {
      run,
      databases: view?.databases ?? lab.databases,
      engineAnswers,
      nodes: view?.nodes,
      actions: shell.stores.recipe(lab.recipe)?.actions,
      isWatched: watched,
      restoring,
    }),
  );
  const owner = $derived(foreignOwner(lab));
  const about = $derived(
    [
      lab.recipeTitle === '' ? lab.recipe : lab.recipeTitle,
      row.nodes,
      ...(owner === null ? [] : [words.row.of(owner)]),
      ...(lab.place === undefined ? [] : [words.row.on(lab.place)]),
      ...(lab.createdAt === null ? [] : [words.row.created(ago(seconds.now - lab.createdAt))]),
    ].filter((part) => part !== ''),
  );
  /** When the meters were observed; null if they are current. */
  const seenAt = $derived(
    view !== null ? null : Math.max(0, ...lab.databases.flatMap((db) => db.replicas.map((one) => one.observedAt ?? 0))),
  );

  async function help(): Promise<void> {
    const wanted = row.help;
    if (wanted.do === 'open') return shell.router.go({ page: 'lab', lab: name });
    busy = true;
    if (wanted.do === 'finish-restore') await new SnapshotTasks(shell).finishRestore(name);
    else if (wanted.do === 'start-all') await tasks.start(name);
    else await new Remedies(shell).apply(name, wanted.remedy);
    busy = false;
  }

  const isSaving = $derived(shell.stores.savingOf(name) !== undefined);
  const items = $derived.by((): readonly MenuItem[] => [
    { id: 'open', title: words.row.open, run: () => shell.router.go({ page: 'lab', lab: name }) },
    {
      id: 'start',
      title: words.row.startAll,
      separator: true,
      disabled: isSaving,
      run: () => void tasks.start(name),
    },
    { id: 'stop', title: words.row.stopAll, disabled: isSaving, run: () => void tasks.stop(name) },
    ...snapshotItems(shell, name, lab.runId !== null),
    { id: 'script', title: words.row.script, separator: true, run: onScript },
    { id: 'destroy', title: words.row.destroy, danger: true, separator: true, run: () => void tasks.destroy(name) },
  ]);
</script>

<li class="labrow {row.tone}">
  <Mark kind={row.mark} />
  <div class="name">
    <a href="#/lab/{encodeURIComponent(name)}" title={name}>{name}</a>
    <span>
      {#each about as part, index (index)}{index === 0 ? '' : ' · '}<span class="part">{part}</span>{/each}
    </span>
  </div>
  <div class="state">
    {#if row.meters.length > 0}
      {#each row.meters as { short, quorum, margin } (short)}
        <span class="meter">
          {#if quorum.votes}
            <Meter
              size="small"
              voters={quorum.voters}
              answering={quorum.answering}
              needed={quorum.needed}
              led={quorum.leader !== null}
              tone={seenAt === null ? 'plain' : 'dimmed'}
            />
          {:else}<Glyph
              kind={quorum.leader === null ? (quorum.state === 'unknown' ? 'unknown' : 'standby') : 'active'}
              size={14}
            />{/if}
          <span>{short}<br /><b>{margin}</b></span>
        </span>
      {/each}
      {#if seenAt !== null}<span class="dim t12">{words.row.checked(ago(seconds.now - seenAt))}</span>{/if}
    {:else}
      <span class="sentence">
        {#if row.headline}<b>{row.headline}</b>{/if}
        <span class={row.tone === 'plain' ? 'dim' : 'sub'}><RichText advice text={row.note} /></span>
      </span>
    {/if}
  </div>
  <div class="row">
    <Button
      {busy}
      aria-label="{row.help.title} {row.help.title.includes(name) ? '' : name}"
      onclick={() => void help()}
    >
      {row.help.title}
    </Button>
    <Menu {items} name={words.common.more(name)}>
      {#snippet trigger()}<Icon icon={Ellipsis} />{/snippet}
    </Menu>
  </div>
</li>

<style>
  .labrow {
    display: grid;
    grid-template-columns: 20px minmax(180px, 344px) minmax(0, 1fr) auto;
    gap: 12px;
    align-items: center;
    min-height: 60px;
    padding: 10px 16px;
    border-top: 1px solid var(--line);
  }
  .labrow:first-child {
    border: 0;
  }
  .warn {
    background: var(--warn-soft);
  }
  .danger {
    background: var(--danger-soft);
  }
  .name {
    min-width: 0;
    display: grid;
    justify-items: start;
  }
  .name a {
    max-width: 100%;
    border-radius: 2px;
    color: var(--ink);
    font: var(--strong) var(--t-15) var(--sans);
    overflow-wrap: anywhere;
    text-decoration: none;
  }
  .name a:hover {
    text-decoration: underline;
  }
  .name span {
    max-width: 100%;
    color: var(--ink-3);
    font: var(--regular) var(--t-12) var(--sans);
  }
  .part {
    display: inline-block;
  }
  .warn .name span,
  .danger .name span {
    color: var(--ink-2);
  }
  .state {
    display: flex;
    flex-wrap: wrap;
    gap: 4px 24px;
    align-items: center;
    min-width: 0;
  }
  .meter {
    display: flex;
    gap: 8px;
    align-items: center;
    color: var(--ink-2);
    font: var(--regular) var(--t-12) var(--sans);
    white-space: nowrap;
  }
  .meter b {
    color: var(--ink);
  }
  .sentence {
    min-width: 0;
    overflow-wrap: anywhere;
  }
  @media (max-width: 1200px) {
    .labrow {
      grid-template-columns: 20px minmax(180px, 312px) minmax(0, 1fr) auto;
    }
    .state {
      gap: 4px 12px;
    }
  }
</style>
