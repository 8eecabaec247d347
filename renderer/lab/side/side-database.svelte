<script lang="ts">
  import { describePromoter } from '../../../shared/verdict/activity-text.ts';
  import { listFailoverReadyNodes, getReplicationStatus } from '../../../shared/verdict/activity.ts';
  import { formatReplicationLag } from '../../../shared/verdict/role-phrases.ts';
  import type { DatabaseView } from '../../../shared/model/database.ts';
  import type { LabView } from '../../../shared/model/lab.ts';
  import { getQuorum } from '../../../shared/verdict/quorum.ts';
  import { describeDatabaseStatus } from '../../../shared/verdict/strip-cell.ts';
  import { capitaliseFirstLetter } from '../../lib/format.ts';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Connections from './connections.svelte';
  import Facts, { type Fact } from './facts.svelte';
  import Matrix from './matrix.svelte';
  import PanelHead from './panel-head.svelte';
  import Section from './section.svelte';

  /**
   * The side panel for a selected database: which leader each node reports, the quorum or the replication, the client
   * check, and how to connect.
   */
  interface Props {
    view: LabView;
    database: DatabaseView;
  }
  let { view, database }: Props = $props();

  const lab = getLab();
  const words = labWords.side;
  const quorum = $derived(getQuorum(database));
  const quorumFacts = $derived.by((): readonly Fact[] => [
    { name: words.voters, value: [...quorum.members].sort().join(', ') || words.unknown, plain: true },
    { name: words.answer, value: [...quorum.voting].sort().join(', ') || words.nobody, plain: true },
    { name: words.needed, value: quorum.needed === 0 ? words.unknown : String(quorum.needed), plain: true },
    // Omit the term if replicas respond without one, because the product then has no terms.
    ...(quorum.term === null && database.replicas.some(({ answers }) => answers)
      ? []
      : [
          {
            name: capitaliseFirstLetter(database.traits.words.term),
            value: quorum.term === null ? words.unknown : String(quorum.term),
            plain: true,
          },
        ]),
    ...(database.electionTimer === null
      ? []
      : [{ name: words.electionTimer, value: words.ms(database.electionTimer), plain: true }]),
  ]);
  const sync = labWords.sync;
  const roleFacts = $derived.by((): readonly Fact[] => [
    {
      name: capitaliseFirstLetter(database.traits.words.leader),
      value: quorum.leaders.join(', ') || words.nobody,
      plain: true,
    },
    { name: sync.backups, value: listFailoverReadyNodes(database).join(', ') || words.nobody, plain: true },
    { name: sync.promotion, value: describePromoter(database), plain: true },
  ]);
  const replicationFacts = $derived.by((): readonly Fact[] =>
    database.replicas.flatMap((replica) => {
      const following = getReplicationStatus(replica, database);
      if (following === null || replica.sync === undefined) return [];
      const { from, node, exclude } = replica.sync;
      const behind = formatReplicationLag(replica.sync);
      const lagText = behind === null ? sync.lagNotMeasured : sync.behindWords(behind);
      const syncText =
        following.state === 'outOfSync' ? sync.outOfSync(following.why) : sync.follows(node ?? from, lagText);
      const exclusions = exclude.length === 0 ? '' : `; ${sync.without(exclude.join(', '))}`;
      return [{ name: replica.node, value: `${syncText}${exclusions}`, plain: true }];
    }),
  );
</script>

<PanelHead title={database.title} note={describeDatabaseStatus(database)} onClose={() => lab.deselect()} />
<Section title={database.traits.leaderless ? words.groupByNode : words.leaderByNode}>
  <Matrix databases={[database]} />
</Section>
{#if quorum.votes}
  <Section title={words.votes}><Facts facts={quorumFacts} /></Section>
{:else}
  <Section title={sync.title} note={database.traits.lagSource ?? ''}>
    <Facts facts={[...roleFacts, ...replicationFacts]} />
  </Section>
{/if}
{#if database.clientCheck !== undefined}
  {@const { from, address, works } = database.clientCheck}
  <Section title={words.client.title} note={words.client.note}>
    <Facts
      facts={[
        {
          name: view.request.recipeVersion === undefined ? words.client.write : words.client.probe,
          value: words.client.result(works),
          plain: true,
        },
        { name: words.client.from, value: from, plain: true },
        { name: words.client.to, value: address },
      ]}
    />
  </Section>
{/if}
<Connections connections={(view.connections ?? []).filter(({ port }) => port === database.ports?.clients)} />
{#if view.databases.length > 1}
  <Section title={words.all} note={String(view.databases.length)} folded>
    <Matrix databases={view.databases} unexplained />
  </Section>
{/if}
