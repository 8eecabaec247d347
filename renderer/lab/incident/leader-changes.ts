import { changeSettleMs, getEventTime } from '../../../shared/incident/onset.ts';
import { formatLeadingRoles, getLeadingRole } from '../../../shared/incident/takeovers.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { labWords } from '../words.ts';
import { findLastLeader, listLeadership, type LeadershipReport } from './leadership.ts';
import type { Reaction } from './reaction.ts';
import type { StoryInput } from './story-input.ts';

const words = labWords.incident.reactions;

/** The same change in several databases within this time is one reaction. */
const simultaneousMs = 1000;

/** Lists the takeovers and the losses of a leader since a time. */
export function listLeaderChanges(input: StoryInput, since: Millis): readonly Reaction[] {
  const { databases } = input.lab;
  const changes = databases
    .flatMap((database) => listLeadership(database, input.events))
    .filter((change) => change.at >= since && change.previous !== undefined && !isOfDisconnectedNode(change, input))
    .map((change) => dateByFirstWrite(change, input));
  return groupSimultaneous(changes, databases).map(({ group, first, last, changed }): Reaction => {
    if (first.leader == null) {
      const text = words.lostLeader(
        changed.map(({ short }) => short),
        getLeadingRole(first.database),
      );
      return { kind: 'loss', text, at: first.at, icon: 'dot' };
    }
    const roles = formatLeadingRoles(changed, databases);
    if (group.every(({ isSameTerm }) => isSameTerm === true))
      return { kind: 'takeover', text: words.remains(first.leader, roles), at: last.at, icon: 'dot' };
    const isSameLeader = [first, last].every(({ leader, previous }) => leader === previous);
    const text = words.became(first.leader, roles, isSameLeader);
    const icon = hasElections(first.database) ? 'leader' : 'active';
    return { kind: 'takeover', text, at: last.at, icon, takeovers: group };
  });
}

/** Lists the promotions that have left the old primary in place, unless the split brain is a fault of its own. */
export function listSecondPrimaries({ lab, faults, events }: StoryInput, since: Millis): readonly Reaction[] {
  if (faults.some(({ warnings }) => warnings.some(({ code }) => code === 'database/split'))) return [];
  const promotions = lab.databases.flatMap((database): readonly LeadershipReport[] => {
    const split = events.find(
      (event) => event.actor_id === database.id && event.action === 'split' && getEventTime(event) >= since,
    );
    if (split === undefined) return [];
    const at = getEventTime(split);
    const previous = findLastLeader(database, events, at) ?? undefined;
    const promoted = (split.attributes['nodes'] ?? '').split(', ').filter((node) => node !== previous);
    return [{ database, at, leader: formatList(promoted), previous }];
  });
  return groupSimultaneous(promotions, lab.databases).map(({ first, last, changed }): Reaction => {
    const owners = lab.databases.length === 1 ? [] : changed.map(({ short }) => short);
    const role = words.secondPrimary(getRolePhrases(first.database).activeNoun, owners);
    return { kind: 'takeover', text: words.became(first.leader ?? '', role, false), at: last.at, icon: 'active' };
  });
}

/** A disconnected node can make itself the leader of a cluster of one, as in Corosync. That is no takeover. */
const isOfDisconnectedNode = ({ leader, at }: LeadershipReport, { events }: StoryInput): boolean =>
  events.findLast(
    (event) => ['cut', 'restore'].includes(event.action) && event.actor_name === leader && getEventTime(event) <= at,
  )?.action === 'cut';

/** A client can notice a new leader before the next poll does. The takeover was then just before its first write. */
function dateByFirstWrite(change: LeadershipReport, { writePauses, writtenDatabase }: StoryInput): LeadershipReport {
  const resumedAt = writePauses.findLast(({ to }) => to !== null && to <= change.at)?.to ?? Infinity;
  const wasPolledLate = change.at >= resumedAt && change.at - resumedAt < changeSettleMs;
  return wasPolledLate && change.leader !== null && change.database.id === writtenDatabase
    ? { ...change, at: resumedAt - 1 }
    : change;
}

/** Groups the reports in which one node got the same role in several databases at about the same time. */
function groupSimultaneous(reports: readonly LeadershipReport[], databases: readonly DatabaseView[]) {
  const groups: [LeadershipReport, ...LeadershipReport[]][] = [];
  for (const report of reports.toSorted((a, b) => a.at - b.at)) {
    const group = groups.find(
      ([{ leader, at, database }]) =>
        leader === report.leader &&
        report.at - at < simultaneousMs &&
        getLeadingRole(database) === getLeadingRole(report.database),
    );
    if (group === undefined) groups.push([report]);
    else group.push(report);
  }
  return groups.map((group) => ({
    group,
    first: group[0],
    last: group.at(-1) ?? group[0],
    changed: databases.filter((one) => group.some(({ database }) => database === one)),
  }));
}
