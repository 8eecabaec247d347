import type { ProtocolMessage } from '../../../../shared/model/capture.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import { formatMessageField, type CapturedRpcRequest } from './json-rpc.ts';

type Fields = Readonly<Record<string, unknown>>;
/**
 * How a captured Raft message is shown. `words` are the parts of its text, of which empty ones are dropped. `kind`
 * tells routine heartbeats and elections from other messages. `role` is what the message reveals about its sender.
 */
type MessageDescription = Partial<Omit<ProtocolMessage, 'name' | 'text'>> & { readonly words: readonly string[] };

const formatTerm = (fields: Fields) =>
  fields['term'] === undefined ? '' : `term ${formatMessageField(fields['term'])}`;
const formatEntries = (count: number) => `${count} ${plural(count, 'entry', 'entries')}`;

/**
 * Describes the role that a message reveals about its sender. `order` sorts a server's roles in time. Each term has
 * three places: 0 for requesting votes, 1 for leading, and 2 for following or requesting pre-votes (a pre-vote does not
 * increase the term).
 */
function describeRole(fields: Fields, role: 'leader' | 'candidate' | 'follower'): NonNullable<ProtocolMessage['role']> {
  let orderInTerm = 2;
  if (role === 'leader') orderInTerm = 1;
  else if (role === 'candidate' && fields['is_prevote'] !== true) orderInTerm = 0;
  const term = typeof fields['term'] === 'number' ? fields['term'] : 0;
  const order = 3 * term + orderInTerm;
  return { text: `${role}, ${formatTerm(fields)}`, glyph: role === 'follower' ? 'voter' : role, order };
}

function describeAppendRequest(fields: Fields): MessageDescription {
  const count = Array.isArray(fields['log']) ? fields['log'].length : 0;
  const content =
    count === 0 ? 'heartbeat' : `${formatEntries(count)} after ${formatMessageField(fields['prev_log_index'])}`;
  return {
    words: [content, formatTerm(fields)],
    kind: count === 0 ? 'routine' : 'other',
    role: describeRole(fields, 'leader'),
  };
}

/**
 * Describes an `append_reply`. A refusal does not reveal the role, because a leader also refuses the heartbeat of its
 * predecessor.
 */
function describeAppendReply(fields: Fields): MessageDescription {
  const { result, comment, n_entries: count } = fields;
  if (result !== 'OK') return { words: [formatMessageField(result), formatMessageField(comment), formatTerm(fields)] };
  const role = describeRole(fields, 'follower');
  if (typeof count === 'number' && count > 0) return { words: ['OK', formatEntries(count), formatTerm(fields)], role };
  return { words: ['OK', formatTerm(fields)], kind: 'routine', role };
}

const formatPreVote = (fields: Fields) => (fields['is_prevote'] === true ? 'pre-vote' : '');

function describeVoteRequest(fields: Fields): MessageDescription {
  const transfer = fields['leadership_transfer'] === true ? 'leadership transfer' : '';
  const words = [
    formatPreVote(fields),
    transfer,
    formatTerm(fields),
    `last entry ${formatMessageField(fields['last_log_index'])}`,
  ];
  return { words, kind: 'election', role: describeRole(fields, 'candidate') };
}

/**
 * Describes a `vote_reply`. `vote` is the server that the sender votes for, which need not be the one that requested
 * the vote.
 */
function describeVoteReply(fields: Fields): MessageDescription {
  const isGranted = fields['vote'] !== undefined && fields['vote'] === fields['to'];
  const decision = isGranted ? 'granted' : `votes for ${formatMessageField(fields['vote']).slice(0, 4)}`;
  return { words: [formatPreVote(fields), decision, formatTerm(fields)], kind: 'election' };
}

const describers = new Map<string, (fields: Fields) => MessageDescription>([
  ['append_request', describeAppendRequest],
  ['append_reply', describeAppendReply],
  ['vote_request', describeVoteRequest],
  ['vote_reply', describeVoteReply],
  [
    'become_leader',
    (fields) => ({ words: [formatMessageField(fields['comment']), formatTerm(fields)], kind: 'election' }),
  ],
  ['hello_request', (fields) => ({ words: [formatMessageField(fields['address'])] })],
  ['execute_command_reply', (fields) => ({ words: [formatMessageField(fields['status'])] })],
]);

/**
 * Describes a message between the servers of a clustered database, e.g.
 * `{"id":null,"method":"vote_request","params":[{"term":9,"last_log_index":35,…}]}`.
 * @see https://github.com/openvswitch/ovs/blob/main/ovsdb/raft-rpc.h
 */
export function describeRaftMessage({ method, params: [first] }: CapturedRpcRequest): ProtocolMessage {
  const fields = (typeof first === 'object' && first !== null ? first : {}) as Fields;
  const { words, ...details } = describers.get(method)?.(fields) ?? {
    words: [formatMessageField(fields['comment']), formatTerm(fields)],
  };
  return {
    name: formatMessageField(method),
    text: words.filter((word) => word !== '').join(', '),
    kind: 'other',
    ...details,
  };
}
