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
  import LeaderTable from './leader-table.svelte';
  import PanelHead from './panel-head.svelte';
  import Section from './section.svelte';

  /**
   * The side panel for a selected database: which leader each node reports, the quorum or the replication, the client
   * check (whether a client could write), and how to connect.
   */
  interface Props {
    view: LabView;
    database: DatabaseView;
  }
  let { view, database }: Props = $props();

  const lab = getLab();
  const words = labWords.side;
  const quorum = $derived(getQuorum(database));
  /**
   * Whether a majority elects the leader. If not, the database has a primary and standbys, and the panel shows those.
   */
  const hasElections = $derived(quorum.votes);

  /** Builds a name and value for the panel. The value is shown as prose, not as code. */
  const proseFact = (name: string, value: string): Fact => ({ name, value, plain: true });

  /** For a database with elections: its voters, those that work, the size of a majority, its term and its timer. */
  const quorumFacts = $derived.by((): readonly Fact[] => {
    // `traits.words` has the product's own names for concepts such as the term and the leader.
    const termName = capitaliseFirstLetter(database.traits.words.term);
    const termText = quorum.term === null ? words.unknown : String(quorum.term);
    // If replicas respond without a term, the product has no terms.
    const hasNoTerms = quorum.term === null && database.replicas.some(({ answers }) => answers);
    return [
      proseFact(words.voters, [...quorum.members].sort().join(', ') || words.unknown),
      proseFact(words.respondingVoters, [...quorum.voting].sort().join(', ') || words.nobody),
      proseFact(words.neededVotes, quorum.needed === 0 ? words.unknown : String(quorum.needed)),
      ...(hasNoTerms ? [] : [proseFact(termName, termText)]),
      ...(database.electionTimer === null ? [] : [proseFact(words.electionTimer, words.ms(database.electionTimer))]),
    ];
  });
  /**
   * Only labs from a recipe folder have a recipe version. Their client check runs the recipe's probe script, whereas a
   * built-in recipe tries a write.
   */
  const isBuiltInRecipe = $derived(view.request.recipeVersion === undefined);
  const syncWords = labWords.sync;
  /** For a database without elections: the primary, the standbys that could take over, and who promotes one of them. */
  const roleFacts = $derived.by((): readonly Fact[] => [
    proseFact(capitaliseFirstLetter(database.traits.words.leader), quorum.leaders.join(', ') || words.nobody),
    proseFact(syncWords.canTakeOver, listFailoverReadyNodes(database).join(', ') || words.nobody),
    proseFact(syncWords.promotion, describePromoter(database)),
  ]);
  /** One fact for each standby: its source and lag, or why it is out of sync, and the tables that it leaves out. */
  const replicationFacts = $derived.by((): readonly Fact[] =>
    database.replicas.flatMap((replica) => {
      const status = getReplicationStatus(replica, database);
      if (status === null || replica.sync === undefined) return [];
      const { from: sourceAddress, node: sourceNode, exclude: excludedTables } = replica.sync;
      const lag = formatReplicationLag(replica.sync);
      const lagText = lag === null ? syncWords.lagNotMeasured : syncWords.lagBehind(lag);
      const syncText =
        status.state === 'outOfSync'
          ? syncWords.outOfSync(status.reason)
          : syncWords.follows(sourceNode ?? sourceAddress, lagText);
      const exclusions = excludedTables.length === 0 ? '' : `; ${syncWords.withoutTables(excludedTables.join(', '))}`;
      return [proseFact(replica.node, `${syncText}${exclusions}`)];
    }),
  );
</script>

<PanelHead
  title={database.title}
  note={describeDatabaseStatus(database, lab.view?.databases)}
  onClose={() => lab.deselect()}
/>
<Section title={database.traits.leaderless ? words.groupByNode : words.leaderByNode}>
  <LeaderTable databases={[database]} />
</Section>
{#if hasElections}
  <Section title={words.votes}><Facts facts={quorumFacts} /></Section>
{:else}
  <Section title={syncWords.title} note={database.traits.lagSource ?? ''}>
    <Facts facts={[...roleFacts, ...replicationFacts]} />
  </Section>
{/if}
{#if database.clientCheck !== undefined}
  {@const { from, address, works } = database.clientCheck}
  <Section title={words.client.title} note={words.client.note}>
    <Facts
      facts={[
        proseFact(isBuiltInRecipe ? words.client.write : words.client.probe, words.client.result(works)),
        proseFact(words.client.from, from),
        { name: words.client.to, value: address },
      ]}
    />
  </Section>
{/if}
<Connections connections={(view.connections ?? []).filter(({ port }) => port === database.ports?.clients)} />
{#if view.databases.length > 1}
  <Section title={words.allDatabases} note={String(view.databases.length)} startsCollapsed>
    <LeaderTable databases={view.databases} hidesExplanation />
  </Section>
{/if}
