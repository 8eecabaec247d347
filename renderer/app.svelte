<script lang="ts">
  import { untrack } from 'svelte';
  import type { LabRequest } from '../shared/model/request.ts';
  import type { RecipeCard } from '../shared/model/recipe-card.ts';
  import DocumentsDialog from './home/documents-dialog.svelte';
  import Home from './home/home.svelte';
  import OptionsDialog from './home/options-dialog.svelte';
  import ScriptDialog from './home/script-dialog.svelte';
  import { forgetStored } from './lab/stored.ts';
  import { keyOf, takesKeys } from './lib/keys.ts';
  import { inTerminal, nextRegion } from './lib/regions.ts';
  import { setShell, type Shell } from './lib/shell.svelte.ts';
  import { words } from './lib/words.ts';
  import Sprite from './parts/sprite.svelte';
  import ReviewDialog from './recipes/review-dialog.svelte';
  import Results from './results/results.svelte';
  import LabRoute from './run/lab-route.svelte';
  import RunPage from './run/run-page.svelte';
  import About from './shell/about.svelte';
  import AwayBar from './shell/away-bar.svelte';
  import Confirm from './shell/confirm.svelte';
  import { pageActions } from './shell/page-actions.ts';
  import DropZone from './shell/drop-zone.svelte';
  import KeyList from './shell/key-list.svelte';
  import Manual from './shell/manual/manual.svelte';
  import { firstPage } from './shell/manual/pages.ts';
  import Palette from './shell/palette.svelte';
  import Toasts from './shell/toasts.svelte';
  import TopBar from './shell/top-bar.svelte';
  import ChallengeDialog from './challenge/start-dialog.svelte';
  import SnapshotDialogs from './snapshots/dialogs.svelte';
  import WalkthroughDialogs from './walkthrough/dialogs.svelte';

  interface Props {
    shell: Shell;
  }
  let { shell }: Props = $props();
  setShell(untrack(() => shell));

  interface Asked {
    readonly recipe: RecipeCard;
    readonly asked: Partial<LabRequest>;
    readonly lead?: string;
  }
  let palette = $state(false);
  let about = $state(false);
  let keys = $state(false);
  /** The page of the manual that is open. */
  let manual = $state<string | null>(null);
  /** The heading that the manual opens at, or `''`. */
  let anchor = $state('');
  let options = $state.raw<Asked | null>(null);
  let script = $state<string | null>(null);
  let documents = $state.raw<{ readonly lab: string; readonly recipe: RecipeCard; readonly file?: string } | null>(
    null,
  );
  let runLab = $state<string | null>(null);
  let home = $state<ReturnType<typeof Home> | null>(null);

  const route = $derived(shell.router.route);
  const lab = $derived(route.page === 'lab' ? route.lab : route.page === 'run' ? runLab : null);
  const summary = $derived(lab === null ? undefined : shell.stores.lab(lab));
  const chip = $derived(
    summary === undefined ? null : words.top.chip(summary.recipeTitle, summary.nodes.length, summary.place),
  );

  $effect(() =>
    shell.actions.offer(() =>
      pageActions(
        shell,
        {
          options: (recipe) => (options = { recipe, asked: {} }),
          script: (name) => (script = name),
          documents: showDocuments,
          importFile: () => onHome((page) => page.pickFile()),
          manual: (page = firstPage, heading = '') => {
            manual = page;
            anchor = heading;
          },
          keys: () => (keys = true),
          about: () => (about = true),
        },
        route.page === 'lab' ? route.lab : null,
      ),
    ),
  );

  $effect(() => {
    const action = shell.actions.wanted;
    if (action === undefined) return;
    shell.actions.forget();
    untrack(() => action.run());
  });

  // Shows the request of a link as a form, and removes the link from the address.
  $effect(() => {
    if (route.page !== 'link' || shell.stores.recipes === null) return;
    const recipe = shell.stores.recipe(route.asked.recipe);
    if (recipe !== undefined) options = { recipe, asked: route.asked, lead: words.options.fromLink };
    shell.router.replace({ page: 'home' });
  });

  $effect(() => {
    document.title = lab === null ? words.product : `${lab} · ${words.product}`;
  });

  let knownLabs: readonly string[] = [];
  $effect(() => {
    // Without an engine, a lab that is not listed can still exist.
    if (!shell.canDeploy || shell.stores.labs === null) return;
    const names = shell.stores.labs.map(({ name }) => name);
    for (const gone of knownLabs.filter((name) => !names.includes(name))) {
      forgetStored(sessionStorage, gone, 'dock');
      forgetStored(localStorage, gone, 'walkthrough');
    }
    knownLabs = names;
  });

  // The notice at the top of Home may be out of sight.
  untrack(() => shell.stores).onDamaged(({ name, path }) =>
    shell.toasts.show({ mark: 'warn', title: words.damaged.title(name), note: words.damaged.text(path) }),
  );

  // An incident is stored again and again while it lasts, so each cause is told once.
  let toldCause: string | null = null;
  $effect(() =>
    shell.client.subscribe('notStored', {}, (cause) => {
      if (cause === null || cause === toldCause) return;
      toldCause = cause;
      shell.toasts.show({ mark: 'warn', title: words.notStored, note: cause });
    }),
  );

  // After the page changes, screen readers begin at its main part. Another result is on the same page.
  const pageOf = (of: typeof route) => JSON.stringify({ ...of, result: undefined });
  let lastPage = untrack(() => pageOf(shell.router.route));
  $effect(() => {
    const page = pageOf(route);
    if (page === lastPage) return;
    lastPage = page;
    document.getElementById('main')?.focus({ preventScroll: true });
  });

  /** Does something on Home, once it is shown. */
  function onHome(act: (page: ReturnType<typeof Home>) => void): void {
    shell.router.go({ page: 'home' });
    requestAnimationFrame(() => {
      if (home !== null) act(home);
    });
  }

  function showDocuments(of: string, recipe: RecipeCard, file?: string): void {
    documents = { lab: of, recipe, ...(file === undefined ? {} : { file }) };
  }

  function onkeydown(event: KeyboardEvent): void {
    const key = keyOf('page', event);
    if (key === 'palette') palette = true;
    else if (key === null || event.defaultPrevented || inTerminal(event.target)) return;
    else if (key === 'region') nextRegion(document, event.shiftKey);
    else if (key === 'manual') manual ??= firstPage;
    else if (takesKeys(event.target)) return;
    else keys = true;
    event.preventDefault();
  }
</script>

<svelte:window {onkeydown} />
<Sprite />
<!-- The hash is the route, so a skip link moves the focus itself. -->
<a
  class="skip"
  href="#main"
  onclick={(event) => {
    event.preventDefault();
    document.getElementById('main')?.focus();
  }}
>
  {words.top.skipToMain}
</a>
<div class="app">
  <TopBar
    {...lab === null ? {} : { crumb: lab }}
    {...chip === null ? {} : { chip }}
    {...lab === null ? { engine: shell.stores.engine } : {}}
    onFind={() => (palette = true)}
    onManual={() => (manual = firstPage)}
  />
  <AwayBar />
  {#if route.page === 'lab'}
    {#key route.lab}<LabRoute lab={route.lab} onScript={(name) => (script = name)} onDocuments={showDocuments} />{/key}
  {:else if route.page === 'results'}
    <Results lab={null} id={route.result} />
  {:else if route.page === 'run'}
    {#key route.runId}
      <RunPage
        runId={route.runId}
        onRun={(run) => (runLab = run.lab)}
        onScript={(name) => (script = name)}
        onShell={(name, node) => {
          shell.actions.want(`shell:${node}`);
          shell.router.go({ page: 'lab', lab: name });
        }}
      />
    {/key}
  {:else}
    <Home
      bind:this={home}
      onOptions={(recipe, asked = {}, lead) => (options = { recipe, asked, ...(lead === undefined ? {} : { lead }) })}
      onScript={(name) => (script = name)}
    />
  {/if}
</div>
<Toasts />
{#if options !== null}
  {@const { recipe, asked, lead } = options}
  <OptionsDialog {recipe} {asked} {...lead === undefined ? {} : { lead }} onClose={() => (options = null)} />
{/if}
{#if script !== null}<ScriptDialog lab={script} onClose={() => (script = null)} />{/if}
{#if documents !== null}
  <DocumentsDialog
    {...documents}
    onClose={() => (documents = null)}
    onDeploy={(recipe, asked, lead) => {
      documents = null;
      options = { recipe, asked, lead };
    }}
  />
{/if}
{#if manual !== null}<Manual
    bind:page={manual}
    bind:anchor
    onKeys={() => (keys = true)}
    onAbout={() => (about = true)}
    onClose={() => (manual = null)}
  />{/if}
{#if about}<About onClose={() => (about = false)} />{/if}
{#if keys}<KeyList onClose={() => (keys = false)} />{/if}
{#if palette}<Palette {lab} onClose={() => (palette = false)} />{/if}
<SnapshotDialogs />
<WalkthroughDialogs />
{#if shell.asksForChallenge}<ChallengeDialog />{/if}
{#if shell.recipeDialogs.asked !== null}
  {#key shell.recipeDialogs.asked}<ReviewDialog asked={shell.recipeDialogs.asked} />{/key}
{/if}
<DropZone onLabFile={(file) => onHome((page) => page.takeFile(file))} />
<Confirm />

<style>
  .app {
    display: grid;
    grid-template-rows: 48px auto minmax(0, 1fr);
    height: 100vh;
    overflow: hidden;
  }
  .skip {
    position: fixed;
    left: 8px;
    top: 8px;
    z-index: 70;
    padding: 6px 12px;
    border-radius: var(--r-4);
    background: var(--surface);
    box-shadow: var(--e-2);
  }
  .skip:not(:focus) {
    clip-path: inset(50%);
  }
</style>
