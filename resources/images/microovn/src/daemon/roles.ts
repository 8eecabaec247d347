import type { MemberRole } from '../api.ts';

/** The properties of a member that determine its role. */
export interface RoleCandidate {
  readonly name: string;
  readonly role: MemberRole;
  readonly online: boolean;
}

/** The role that a member should have. */
export type AssignedMemberRole = Exclude<MemberRole, 'PENDING'>;

const VOTER_COUNT = 3;
const STAND_BY_COUNT = 3;

/**
 * Assigns the roles, with the defaults of go-dqlite (`app/roles.go`).
 * With one or two members, only the leader votes, and the other is a spare. From three members on, three are voters,
 * the next three stand-bys, and the others spares.
 * The leader is always a voter. Online members are preferred to offline ones, and then members that already have the
 * role. A member that is offline and still PENDING (joining) gets no role yet.
 * @param members in the order they joined
 * @param leader name of the member that leads the database
 */
export function assignRoles(
  members: readonly RoleCandidate[],
  leader: string,
): ReadonlyMap<string, AssignedMemberRole> {
  const eligible = members.filter((member) => member.role !== 'PENDING' || member.online);
  const hasEnoughForAllVoters = eligible.length >= VOTER_COUNT;
  const voters = chooseMembers(
    eligible,
    hasEnoughForAllVoters ? VOTER_COUNT : 1,
    ['voter', 'stand-by', 'spare', 'PENDING'],
    leader,
  );
  // A voter that loses its vote while offline becomes a spare, not a stand-by.
  const standByCandidates = eligible.filter(
    (member) => !voters.includes(member) && (member.online || member.role === 'stand-by'),
  );
  const standBys = chooseMembers(
    standByCandidates,
    hasEnoughForAllVoters ? STAND_BY_COUNT : 0,
    ['stand-by', 'voter', 'spare', 'PENDING'],
    leader,
  );
  const getRole = (member: RoleCandidate): AssignedMemberRole => {
    if (voters.includes(member)) return 'voter';
    return standBys.includes(member) ? 'stand-by' : 'spare';
  };
  return new Map(eligible.map((member) => [member.name, getRole(member)]));
}

/**
 * Chooses the best `count` members. The leader comes first, and online members come before offline ones. Ties are
 * broken by the position of the current role in `preference`, and then by the order in `members`.
 */
function chooseMembers(
  members: readonly RoleCandidate[],
  count: number,
  preference: readonly MemberRole[],
  leader: string,
): readonly RoleCandidate[] {
  // Each penalty is larger than the sum of those after it.
  const getPenalty = (member: RoleCandidate) => {
    const notLeaderPenalty = member.name === leader ? 0 : 1000;
    const offlinePenalty = member.online ? 0 : 100;
    const rolePenalty = preference.indexOf(member.role);
    return notLeaderPenalty + offlinePenalty + rolePenalty;
  };
  return [...members].sort((a, b) => getPenalty(a) - getPenalty(b)).slice(0, count);
}
