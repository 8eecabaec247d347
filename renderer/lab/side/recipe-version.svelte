<script lang="ts">
  import { shortHash, type RecipeVersion } from '../../../shared/model/recipe-folder.ts';
  import { formatShellLine } from '../../../shared/text/shell-line.ts';
  import { formatTimeWithDay } from '../../lib/format.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import TypedCommand from '../../parts/typed-command.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Facts, { type Fact } from './facts.svelte';
  import Section from './section.svelte';

  /**
   * The side panel's section on the version of the recipe folder that the lab uses: its hash, its last test, and
   * whether the folder has changed since.
   */
  interface Props {
    version: RecipeVersion;
  }
  let { version }: Props = $props();

  const shell = getShell();
  const lab = getLab();
  const words = labWords.made.recipe;
  const { hash, origin, folder, test } = $derived(version);
  const isUsersOwn = $derived(origin !== 'shipped');
  /** The note that the folder has changed since the deploy, or undefined if it has not. */
  const changeNote = $derived(lab.recipeNotes.changed);
  const facts = $derived<readonly Fact[]>([
    { name: pageWords.recipe.version, value: shortHash(hash) },
    ...(folder === undefined ? [] : [{ name: pageWords.recipe.folder, value: folder }]),
    ...(test === undefined
      ? []
      : [
          {
            name: words.test,
            value: words.result(
              pageWords.recipe.test(test),
              test.cases,
              formatTimeWithDay(test.endedAt, lab.presentTime),
            ),
            plain: true,
          },
        ]),
    ...(test?.failed.length ? [{ name: words.failed, value: test.failed.join('; '), plain: true }] : []),
    ...(test?.warnings.length ? [{ name: words.warnings, value: test.warnings.join(' '), plain: true }] : []),
  ]);
</script>

<!-- The section starts unfolded if the folder has changed, or if the user's own recipe has failed its test. -->
<Section
  title={words.title}
  note={changeNote === undefined ? shortHash(hash) : words.changed}
  startsCollapsed={changeNote === undefined && !(isUsersOwn && test?.passed === false)}
>
  <div class="parts">
    {#if changeNote !== undefined}<p class="t12"><RichText text={changeNote} /></p>{/if}
    <Facts {facts} />
    {#if isUsersOwn && test?.passed !== true}
      <p class="sub t12">{test === undefined ? words.untested : words.doubtful}</p>
      <!-- Do not suggest the test after the folder has changed, because it would test a different version. -->
      {#if changeNote === undefined && origin !== 'lab'}
        <TypedCommand lines={[formatShellLine(['quorate', 'recipe', 'test', folder ?? lab.recipe?.kind ?? ''])]} />
      {/if}
    {/if}
    <div>
      <Button small onclick={() => void shell.recipeDialogs.review({ source: { hash }, purpose: 'show' })}>
        {pageWords.recipe.show}
      </Button>
    </div>
  </div>
</Section>

<style>
  .parts {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    overflow-wrap: anywhere;
  }
</style>
