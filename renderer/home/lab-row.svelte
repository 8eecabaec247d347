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
  import RichText from '../parts/rich-text.svelte';
  import { snapshotItems } from '../snapshots/items.ts';
  import { SnapshotTasks } from '../snapshots/snapshot-tasks.ts';
  import { Remedies } from '../lib/remedies.ts';
  import { labGlyphs } from './drawing.ts';
  import { rowContent } from './lab-row.ts';
  import SmallDrawing from './small-drawing.svelte';

  interface Props {
    lab: LabSummary;
    /** A card with a drawing, instead of one line. */
    isCard: boolean;
    /** Whether this row watches its lab, so that its headline is current. */
    live: boolean;
    /** Name of the snapshot that the lab is only partly restored to. */
    restoring: string | undefined;
    onScript: () => void;
  }
  let { lab, isCard, live, restoring, onScript }: Props = $props();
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
    ]
      .filter((part) => part !== '')
      .join(' · '),
  );
  /** When the databases were observed; null if that is current. */
  const seenAt = $derived(
    view !== null ? null : Math.max(0, ...lab.databases.flatMap((db) => db.replicas.map((one) => one.observedAt ?? 0))),
  );
  const note = $derived(
    row.isObserved && seenAt !== null && seenAt > 0
      ? `${words.row.checked(ago(seconds.now - seenAt))} ${row.note}`
      : row.note,
  );
  const roles = $derived(labGlyphs(lab.nodes, engineAnswers && watched ? (view?.databases ?? lab.databases) : []));

  const open = () => shell.router.go({ page: 'lab', lab: name });

  async function help(): Promise<void> {
    const wanted = row.help;
    if (wanted.do === 'open') return open();
    busy = true;
    if (wanted.do === 'finish-restore') await new SnapshotTasks(shell).finishRestore(name);
    else if (wanted.do === 'start-all') await tasks.start(name);
    else await new Remedies(shell).apply(name, wanted.remedy);
    busy = false;
  }

  const isSaving = $derived(shell.stores.savingOf(name) !== undefined);
  const items = $derived.by((): readonly MenuItem[] => [
    { id: 'open', title: words.row.open, run: open },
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

<li class={[isCard ? 'card' : 'line', row.tone]}>
  {#if isCard}<div class="picture"><SmallDrawing nodes={roles} boxes /></div>{/if}
  <div class="name">
    <a class="cut" href="#/lab/{encodeURIComponent(name)}" title={name}>{name}</a>
    <span class="dim t12 cut" title={about}>{about}</span>
  </div>
  <div class="state">
    <div class="headline"><Mark kind={row.mark} /><b class="cut" title={row.headline}>{row.headline}</b></div>
    <span class="note sub t12" title={note.replaceAll('`', '')}><RichText advice text={note} /></span>
  </div>
  <div class="buttons row">
    {#if isCard && row.help.do !== 'open'}
      <Button aria-label="{words.row.open} {name}" onclick={open}>{words.row.open}</Button>
    {/if}
    <Button
      {busy}
      small={!isCard}
      class="help"
      title={row.help.title}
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
  li {
    display: grid;
  }
  .name,
  .headline {
    display: flex;
    gap: 8px;
    min-width: 0;
  }
  .name {
    align-items: baseline;
  }
  .name a {
    flex: none;
    max-width: 70%;
    border-radius: 2px;
    color: var(--ink);
    font-weight: var(--strong);
    text-decoration: none;
  }
  .name a:hover {
    text-decoration: underline;
  }
  .headline {
    align-items: center;
  }
  .danger b {
    color: var(--danger);
  }
  .state,
  .buttons,
  .buttons > :global(.help) {
    min-width: 0;
  }
  .note {
    display: -webkit-box;
    overflow: hidden;
    overflow-wrap: anywhere;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 1;
    line-clamp: 1;
  }

  .line {
    grid-template-columns: minmax(0, 3fr) minmax(0, 5fr) 200px;
    gap: 16px;
    align-items: center;
    height: 36px;
    padding: 0 8px 0 var(--inside);
    border-top: 1px solid var(--line);
  }
  .line:first-child {
    border: 0;
  }
  .line .state {
    display: flex;
    align-items: center;
    gap: 12px;
  }
  .line .headline {
    flex: none;
    max-width: 70%;
  }
  .line .buttons {
    justify-content: end;
    gap: 4px;
  }

  .card {
    grid-template: auto minmax(0, 1fr) auto / auto minmax(0, 1fr);
    column-gap: var(--inside);
    overflow: hidden;
    padding-right: 8px;
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
  }
  .picture {
    display: grid;
    grid-row: span 3;
    grid-template: minmax(0, 1fr) / minmax(0, 1fr);
    place-items: center;
    width: 116px;
    padding: 10px;
    border-right: 1px solid var(--line);
    background: var(--sunken) radial-gradient(var(--grid) 1px, transparent 1.4px) 0 0/12px 12px;
  }
  .card .name {
    padding-top: calc(var(--inside) - 6px);
  }
  .card .state {
    align-self: center;
  }
  .card b {
    font-size: 14px;
  }
  .card .buttons > :global(.btn) {
    padding: 0 8px;
  }
  .card .buttons {
    gap: 6px;
  }
  .card .buttons {
    padding-bottom: calc(var(--inside) - 4px);
  }
  .card .buttons > :global(.menu-button) {
    margin-left: auto;
  }
  @media (min-height: 761px) {
    .card .note {
      margin-top: 2px;
      -webkit-line-clamp: 2;
      line-clamp: 2;
    }
  }
  @media (max-width: 1200px) {
    .card {
      grid-template-columns: minmax(0, 1fr);
      padding-left: var(--inside);
    }
    .picture {
      display: none;
    }
  }
</style>
