<script lang="ts">
  import { untrack } from 'svelte';
  import { sharedNetworks, type BadLink } from '../../../shared/links/overview.ts';
  import { linkWords } from '../../../shared/text/link-words.ts';
  import { linkForecast } from '../../../shared/verdict/link-forecast.ts';
  import { OwnFailure } from '../../lib/own-failure.svelte.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Button from '../../parts/button.svelte';
  import Failure from '../../parts/failure.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { linkCall, linkCommand } from './commands.ts';
  import Entry from './entry.svelte';
  import { askedOf, directionsOf, formOf, formProblem } from './link-form.ts';
  import { getLinks } from './link-tasks.svelte.ts';
  import Preview from './preview.svelte';
  import Progress from './progress.svelte';
  import ScopeFields from './scope-fields.svelte';

  interface Props {
    from: string;
    to: string;
    /** The fault that the form begins with. */
    present: BadLink | undefined;
  }
  let { from, to, present }: Props = $props();

  const lab = getLab();
  const shell = getShell();
  const links = getLinks();
  const { form: words, scope } = labWords.links;
  const failure = new OwnFailure();
  const networks = $derived(lab.live === null ? [] : sharedNetworks(lab.live, [from, to]));
  const form = $state(untrack(() => formOf(present, networks.find(({ title }) => title === present?.only[0])?.role)));
  const problem = $derived(formProblem(form));
  const asked = $derived(askedOf(form, from, to));
  const does = $derived(words.does(asked.link.loss === 100));
  let first = $state<HTMLElement | null>(null);

  $effect(() => {
    if (!links.wantsFocus || first === null) return;
    links.wantsFocus = false;
    first.focus();
  });

  async function submit(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (lab.live === null || problem !== null || links.isChanging) return;
    const wanted = asked;
    const directions = directionsOf(wanted);
    const agreed = await shell.questions.ask({
      title: words.question(does, from, to),
      lead: linkForecast(lab.live, directions).map(labWords.side.sentence).join(' '),
      facts: [
        [words.fault, directions.map(linkWords).join('\n')],
        [scope.network, networks.find(({ role }) => role === form.network)?.title ?? scope.allNetworks],
        [words.lasts, wanted.seconds === null ? scope.untilHealed : words.for(wanted.seconds)],
        [labWords.break.command, `\`${linkCommand(lab.name, wanted)}\``],
      ],
      keep: labWords.break.cancel,
      go: does,
      danger: true,
    });
    if (agreed) await failure.attempt(links.set(wanted));
  }
</script>

<form onsubmit={(event) => void submit(event)}>
  <label class="across whole">
    <input type="checkbox" bind:this={first} bind:checked={form.isCut} />{words.cut}
  </label>
  {#if !form.isCut}
    <Entry title={words.delayMs}>
      <input autocomplete="off" spellcheck="false" placeholder={words.none} bind:value={form.delayMs} />
    </Entry>
    <Entry title={words.jitterMs}>
      <input autocomplete="off" spellcheck="false" placeholder={words.none} bind:value={form.jitterMs} />
    </Entry>
    <Entry title={words.loss}>
      <input autocomplete="off" spellcheck="false" placeholder={words.none} bind:value={form.loss} />
    </Entry>
    <Entry title={words.rateKbit}>
      <input autocomplete="off" spellcheck="false" placeholder={words.noLimit} bind:value={form.rateKbit} />
    </Entry>
  {/if}
  <Entry title={words.direction} wide>
    <select bind:value={form.sender}>
      <option value="">{words.both}</option>
      <option value={from}>{words.oneWay(from, to)}</option>
      <option value={to}>{words.oneWay(to, from)}</option>
    </select>
  </Entry>
  <Entry title={words.port}>
    <input inputmode="numeric" autocomplete="off" placeholder={words.allPorts} bind:value={form.port} />
  </Entry>
  <ScopeFields {networks} bind:network={form.network} bind:seconds={form.seconds} />
  <div class="across end">
    {#if problem === null}<Preview
        command={linkCommand(lab.name, asked)}
        input={linkCall(lab.name, asked)}
        failure={failure.error?.message}
      />{/if}
    <p class="c-warn t12" class:unseen={problem === null} aria-live="polite">{problem ?? ''}</p>
    <div>
      <Button small type="submit" disabled={problem !== null} busy={links.isChanging}>
        {labWords.break.asks(does)}
      </Button>
    </div>
    <Progress />
    {#if failure.error !== null}<Failure error={failure.error} />{/if}
  </div>
</form>

<style>
  form {
    position: relative;
    display: grid;
    grid-template-columns: minmax(0, 1fr) minmax(0, 1fr);
    gap: 6px 8px;
  }
  .across {
    grid-column: 1 / -1;
  }
  .whole {
    display: flex;
    gap: 8px;
    align-items: center;
    cursor: pointer;
  }
  .whole input {
    width: 16px;
    height: 16px;
    margin: 0;
    accent-color: var(--accent);
  }
  .end {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 8px;
    margin-top: 4px;
  }
</style>
