import type { ProtocolMessage } from '../../../../shared/model/capture.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import { formatMessageField, type CapturedRpcRequest } from './json-rpc.ts';

type Fields = Readonly<Record<string, unknown>>;
/**
 * How a captured Raft message is shown. Its non-empty `textParts` are joined to its text. Its `kind` decides how the
 * sequence diagram draws it: `routine` messages are folded, `election` messages are highlighted, and the default is
 * `other`.
 */
type MessageDescription = Partial<Omit<ProtocolMessage, 'name' | 'text'>> & { readonly textParts: readonly string[] };

const formatTerm = (fields: Fields) =>
  fields['term'] === undefined ? '' : `term ${formatMessageField(fields['term'])}`;
const formatEntries = (count: number) => `${count} ${plural(count, 'entry', 'entries')}`;

/**
 * The order in which a server can take its roles within one term: a candidate can become the leader, and either can
 * step down to a follower. It cannot go back without a new term.
 */
const termPhases = { requestingVotes: 0, leading: 1, following: 2 } as const;
const phasesPerTerm = 3;

/**
 * Describes the role that a message reveals about its sender. `order` combines the term and the phase, so it never
 * decreases for one server. That lets the diagram recognise a delayed message, which says nothing about the present
 * role.
 */
function describeSenderRole(
  fields: Fields,
  role: 'leader' | 'candidate' | 'follower',
): NonNullable<ProtocolMessage['role']> {
  const term = typeof fields['term'] === 'number' ? fields['term'] : 0;
  const order = phasesPerTerm * term + getTermPhase(fields, role);
  return { text: `${role}, ${formatTerm(fields)}`, glyph: role === 'follower' ? 'voter' : role, order };
}

function getTermPhase(fields: Fields, role: 'leader' | 'candidate' | 'follower'): number {
  if (role === 'leader') return termPhases.leading;
  // A pre-vote is a trial election that does not increase the term, so it belongs to the last phase of the old term.
  const hasStartedNewTerm = role === 'candidate' && fields['is_prevote'] !== true;
  return hasStartedNewTerm ? termPhases.requestingVotes : termPhases.following;
}

function describeAppendRequest(fields: Fields): MessageDescription {
  const entryCount = Array.isArray(fields['log']) ? fields['log'].length : 0;
  const content =
    entryCount === 0
      ? 'heartbeat'
      : `${formatEntries(entryCount)} after ${formatMessageField(fields['prev_log_index'])}`;
  return {
    textParts: [content, formatTerm(fields)],
    kind: entryCount === 0 ? 'routine' : 'other',
    role: describeSenderRole(fields, 'leader'),
  };
}

/**
 * Describes an `append_reply`. A refusal does not reveal the role, because a leader also refuses the heartbeat of its
 * predecessor.
 */
function describeAppendReply(fields: Fields): MessageDescription {
  const { result, comment, n_entries: count } = fields;
  if (result !== 'OK')
    return { textParts: [formatMessageField(result), formatMessageField(comment), formatTerm(fields)] };
  const role = describeSenderRole(fields, 'follower');
  if (typeof count === 'number' && count > 0)
    return { textParts: ['OK', formatEntries(count), formatTerm(fields)], role };
  return { textParts: ['OK', formatTerm(fields)], kind: 'routine', role };
}

const formatPreVote = (fields: Fields) => (fields['is_prevote'] === true ? 'pre-vote' : '');

function describeVoteRequest(fields: Fields): MessageDescription {
  const transfer = fields['leadership_transfer'] === true ? 'leadership transfer' : '';
  const textParts = [
    formatPreVote(fields),
    transfer,
    formatTerm(fields),
    `last entry ${formatMessageField(fields['last_log_index'])}`,
  ];
  return { textParts, kind: 'election', role: describeSenderRole(fields, 'candidate') };
}

/**
 * Describes a `vote_reply`. `vote` is the server that the sender votes for, which need not be the one that requested
 * the vote.
 */
function describeVoteReply(fields: Fields): MessageDescription {
  const isGranted = fields['vote'] !== undefined && fields['vote'] === fields['to'];
  const decision = isGranted ? 'granted' : `votes for ${formatMessageField(fields['vote']).slice(0, 4)}`;
  return { textParts: [formatPreVote(fields), decision, formatTerm(fields)], kind: 'election' };
}

const describers = new Map<string, (fields: Fields) => MessageDescription>([
  ['append_request', describeAppendRequest],
  ['append_reply', describeAppendReply],
  ['vote_request', describeVoteRequest],
  ['vote_reply', describeVoteReply],
  [
    'become_leader',
    (fields) => ({ textParts: [formatMessageField(fields['comment']), formatTerm(fields)], kind: 'election' }),
  ],
  ['hello_request', (fields) => ({ textParts: [formatMessageField(fields['address'])] })],
  ['execute_command_reply', (fields) => ({ textParts: [formatMessageField(fields['status'])] })],
]);

/**
 * Describes a message between the servers of a clustered database, e.g.
 * `{"id":null,"method":"vote_request","params":[{"term":9,"last_log_index":35,…}]}`.
 * @see https://github.com/openvswitch/ovs/blob/main/ovsdb/raft-rpc.h
 */
export function describeRaftMessage({ method, params: [first] }: CapturedRpcRequest): ProtocolMessage {
  const fields = (typeof first === 'object' && first !== null ? first : {}) as Fields;
  const { textParts, ...details }: MessageDescription = describers.get(method)?.(fields) ?? {
    textParts: [formatMessageField(fields['comment']), formatTerm(fields)],
  };
  return {
    name: formatMessageField(method),
    text: textParts.filter((word) => word !== '').join(', '),
    kind: 'other',
    ...details,
  };
}
