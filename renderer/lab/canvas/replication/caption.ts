import type { DatabaseView } from '../../../../shared/model/database.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { labWords } from '../../words.ts';
import { replicatesFromLeader, type DrawnLink } from './drawn-links.ts';

const words = labWords.replication.caption;

/** Says how a database replicates, e.g. `dqlite · a commit needs 2 of 3 voters`. */
export function describeReplication(database: DatabaseView, links: readonly DrawnLink[]): string {
  const working = links.filter(({ state }) => state === 'up');
  const lacksLag = working.length > 0 && working.every(({ detail, isUsual }) => detail === '' && isUsual !== true);
  return [database.traits.label, describeCommits(database, working), lacksLag ? words.lagNotMeasured : '']
    .filter((part) => part !== '')
    .join(' · ');
}

/** Describes the arrows that have no label, e.g. `voting replica, no lag`. Empty if there are none. */
export function describeUsualLinks(links: readonly DrawnLink[]): string {
  const usual = links.filter(({ isUsual }) => isUsual === true);
  const lag = usual.every(({ detail }) => detail !== '') ? labWords.replication.noLag : words.lagNotMeasured;
  return usual[0] === undefined ? '' : `${usual[0].labelTitle}, ${lag}`;
}

function describeCommits(database: DatabaseView, workingLinks: readonly DrawnLink[]): string {
  const { votes, voters, needed } = getTally(database);
  if (votes) {
    if (voters === 0) return '';
    return replicatesFromLeader(database) ? words.commitNeeds(needed, voters) : words.quorumNeeds(needed, voters);
  }
  const confirming = workingLinks.filter(({ synchronous }) => synchronous).map(({ to }) => to);
  return confirming.length === 0 ? '' : words.confirmedBy(confirming);
}
