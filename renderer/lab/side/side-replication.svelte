<script lang="ts">
  import { formatLogSize } from '../../../shared/verdict/role-phrases.ts';
  import type { ReplicationLink } from '../canvas/replication/links.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import LinkPanel from '../links/link-panel.svelte';
  import { labWords } from '../words.ts';
  import Age from './age.svelte';
  import Facts from './facts.svelte';
  import PanelHead from './panel-head.svelte';
  import Section from './section.svelte';
  import { listStreamFacts } from './stream-facts.ts';
  import TryCommands from './try-commands.svelte';

  /**
   * The side panel for a selected replication link: the state and lag of each database's stream, the form that injects
   * a fault, and commands to try at both ends. The lag is broken down by stage, such as writing and replaying.
   */
  interface Props {
    link: ReplicationLink;
    onTry: (node: string, command: string) => void;
  }
  let { link, onTry }: Props = $props();

  const lab = getLab();
  const words = labWords.replication;
  const isPast = $derived(lab.pastViews.shownTime !== null);
  /** The node at each end of the link, with its role. The source is null if it is not a node of the lab. */
  const ends = $derived([
    [link.from, 'source'],
    [link.to, 'standby'],
  ] as const);
  /** The commands to try at each end whose node is running. */
  const commandsByEnd = $derived(
    ends.flatMap(([node, end]) => {
      const commands = link.streams.flatMap(({ database }) => database.linkCommands?.[end] ?? []);
      const isRunning = lab.view?.nodes.some(({ name, state }) => name === node && state === 'running') === true;
      const canTryCommands = node !== null && !isPast && isRunning && commands.length > 0;
      return canTryCommands ? [{ node, commands }] : [];
    }),
  );
</script>

<PanelHead title={link.key} note={words.title} onClose={() => lab.deselect()} />
{#each link.streams as stream (stream.database.id)}
  {@const stages = stream.state === 'up' ? (stream.sync.lag?.stages ?? []) : []}
  <Section title={stream.database.title}>
    {#snippet note()}<Age observedAt={stream.replica.observedAt} />{/snippet}
    <Facts facts={listStreamFacts(stream, isPast)} />
    {#if stages.length > 0}
      <table>
        <thead>
          <tr>
            <th scope="col">{words.stages.stage}</th>
            <th scope="col">{words.stages.position}</th>
            <th scope="col">{words.stages.behind(link.from ?? stream.sync.from)}</th>
          </tr>
        </thead>
        <tbody>
          {#each stages as { name, position, bytes: bytesBehind } (name)}
            <tr><td>{name}</td><td><code>{position}</code></td><td>{formatLogSize(bytesBehind)}</td></tr>
          {/each}
        </tbody>
      </table>
    {/if}
  </Section>
{/each}
{#if link.from !== null}<LinkPanel from={link.from} to={link.to} />{/if}
{#each commandsByEnd as { node, commands } (node)}<TryCommands {node} {commands} {onTry} />{/each}

<style>
  table {
    width: 100%;
    margin-top: 8px;
    border-collapse: collapse;
    font-size: 12px;
    line-height: 16px;
  }
  th {
    padding: 2px 0 4px;
    color: var(--ink-3);
    font: var(--regular) var(--t-11) var(--sans);
    text-align: left;
  }
  td {
    padding: 5px 0;
    border-top: 1px solid var(--line);
  }
  tr > :last-child {
    text-align: right;
  }
</style>
