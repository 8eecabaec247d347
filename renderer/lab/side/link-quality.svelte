<script lang="ts">
  import type { LabView, LinkState } from '../../../shared/model/lab.ts';
  import { linkWords } from '../../../shared/text/link-words.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Button from '../../parts/button.svelte';
  import Field from '../../parts/field.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Section from './section.svelte';

  interface Props {
    view: LabView;
    ends: { readonly from: string; readonly to: string };
  }
  let { view, ends }: Props = $props();

  const lab = getLab();
  const shell = getShell();
  const words = labWords.link;
  let delayMs = $state<number | null>(100);
  let loss = $state<number | null>(0);
  /** The node whose frames are affected; empty for both. */
  let sender = $state('');
  /** Role of the network; empty for all. */
  let network = $state('');
  let busy = $state(false);

  const { from, to } = $derived(ends);
  const ways = $derived([
    { from, to },
    { from: to, to: from },
  ]);
  const bad = $derived(
    view.networks.flatMap(({ title, links = [] }) =>
      links
        .filter((link) => ways.some((way) => way.from === link.from && way.to === link.to))
        .map((link) => words.inNetwork(linkWords(link), title)),
    ),
  );

  async function make(): Promise<void> {
    const chosen = ways.filter((way) => sender === '' || way.from === sender);
    const wanted = chosen.map((way) => ({ ...way, delayMs: delayMs ?? 0, loss: loss ?? 0 }));
    const title = view.networks.find(({ role }) => role === network)?.title ?? words.allNetworks;
    const agreed = await shell.questions.ask({
      title: words.question(from, to),
      facts: wanted.map((link) => [title, linkWords(link)]),
      keep: words.cancel,
      go: words.go,
      danger: true,
    });
    if (agreed) await set(wanted, network);
  }

  const repair = () =>
    set(
      ways.map((way) => ({ ...way, delayMs: 0, loss: 0 })),
      '',
    );

  async function set(links: readonly LinkState[], role: string): Promise<void> {
    busy = true;
    const where = role === '' ? {} : { network: role };
    await shell.attempt(
      Promise.all(links.map((link) => lab.client.call('link.set', { lab: lab.name, ...link, ...where }))),
    );
    busy = false;
  }
</script>

<Section title={words.title} note={words.by}>
  <ul aria-live="polite">
    {#each bad as line (line)}<li class="c-warn">{line}</li>{:else}<li class="dim">{words.normal}</li>{/each}
  </ul>
  <!-- There are no actions for a past view. -->
  {#if lab.past.shown === null}
    {#if bad.length > 0}<Button small {busy} onclick={() => void repair()}>{words.repair}</Button>{/if}
    <form
      onsubmit={(event) => {
        event.preventDefault();
        void make();
      }}
    >
      <Field title={words.delay}>
        {#snippet control({ id })}
          <input {id} type="number" min="0" max="60000" step="1" required bind:value={delayMs} />
          <span class="dim">ms</span>
        {/snippet}
      </Field>
      <Field title={words.loss}>
        {#snippet control({ id })}
          <input {id} type="number" min="0" max="100" step="any" required bind:value={loss} />
          <span class="dim">%</span>
        {/snippet}
      </Field>
      <Field title={words.sender}>
        {#snippet control({ id })}
          <select {id} bind:value={sender}>
            <option value="">{words.both}</option>
            {#each [from, to] as node (node)}<option value={node}>{words.only(node)}</option>{/each}
          </select>
        {/snippet}
      </Field>
      <Field title={words.network}>
        {#snippet control({ id })}
          <select {id} bind:value={network}>
            <option value="">{words.allNetworks}</option>
            {#each view.networks as { role, title } (role)}<option value={role}>{title}</option>{/each}
          </select>
        {/snippet}
      </Field>
      <Button small type="submit" {busy}>{words.change}</Button>
    </form>
  {/if}
</Section>

<style>
  ul {
    margin-bottom: 8px;
    font-size: 12px;
    line-height: 18px;
  }
  input {
    width: 88px;
  }
  form {
    display: grid;
    gap: 4px;
    justify-items: start;
    margin-top: 8px;
  }
</style>
