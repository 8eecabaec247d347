import type { Message } from '../../../../shared/model/capture.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import { wordOf, type Request } from './json-rpc.ts';

type Fields = Readonly<Record<string, unknown>>;
type Described = Partial<Omit<Message, 'name' | 'text'>> & { readonly words: readonly string[] };

const termOf = (fields: Fields) => (fields['term'] === undefined ? '' : `term ${wordOf(fields['term'])}`);
const entries = (count: number) => `${count} ${plural(count, 'entry', 'entries')}`;

/** Within a term, a server asks for votes, then leads, and then follows or asks for pre-votes, which keep the term. */
function roleOf(fields: Fields, role: 'leader' | 'candidate' | 'follower'): NonNullable<Message['role']> {
  const step = role === 'leader' ? 1 : role === 'candidate' && fields['is_prevote'] !== true ? 0 : 2;
  const order = 3 * (typeof fields['term'] === 'number' ? fields['term'] : 0) + step;
  return { text: `${role}, ${termOf(fields)}`, glyph: role === 'follower' ? 'voter' : role, order };
}

function appendRequest(fields: Fields): Described {
  const count = Array.isArray(fields['log']) ? fields['log'].length : 0;
  const what = count === 0 ? 'heartbeat' : `${entries(count)} after ${wordOf(fields['prev_log_index'])}`;
  return { words: [what, termOf(fields)], kind: count === 0 ? 'routine' : 'other', role: roleOf(fields, 'leader') };
}

/** A refusal does not tell the role: a leader also refuses the heartbeat of its predecessor. */
function appendReply(fields: Fields): Described {
  const { result, comment, n_entries: count } = fields;
  if (result !== 'OK') return { words: [wordOf(result), wordOf(comment), termOf(fields)] };
  const role = roleOf(fields, 'follower');
  if (typeof count === 'number' && count > 0) return { words: ['OK', entries(count), termOf(fields)], role };
  return { words: ['OK', termOf(fields)], kind: 'routine', role };
}

const preVote = (fields: Fields) => (fields['is_prevote'] === true ? 'pre-vote' : '');

function voteRequest(fields: Fields): Described {
  const transfer = fields['leadership_transfer'] === true ? 'leadership transfer' : '';
  const words = [preVote(fields), transfer, termOf(fields), `last entry ${wordOf(fields['last_log_index'])}`];
  return { words, kind: 'election', role: roleOf(fields, 'candidate') };
}

/** `vote` is the server that the sender votes for, which need not be the one that has asked. */
function voteReply(fields: Fields): Described {
  const isGranted = fields['vote'] !== undefined && fields['vote'] === fields['to'];
  const answer = isGranted ? 'granted' : `votes for ${wordOf(fields['vote']).slice(0, 4)}`;
  return { words: [preVote(fields), answer, termOf(fields)], kind: 'election' };
}

const describers = new Map<string, (fields: Fields) => Described>([
  ['append_request', appendRequest],
  ['append_reply', appendReply],
  ['vote_request', voteRequest],
  ['vote_reply', voteReply],
  ['become_leader', (fields) => ({ words: [wordOf(fields['comment']), termOf(fields)], kind: 'election' })],
  ['hello_request', (fields) => ({ words: [wordOf(fields['address'])] })],
  ['execute_command_reply', (fields) => ({ words: [wordOf(fields['status'])] })],
]);

/**
 * Describes a message between the servers of a clustered database, e.g.
 * `{"id":null,"method":"vote_request","params":[{"term":9,"last_log_index":35,…}]}`.
 * @see https://github.com/openvswitch/ovs/blob/main/ovsdb/raft-rpc.h
 */
export function raftMessage({ method, params: [first] }: Request): Message {
  const fields = (typeof first === 'object' && first !== null ? first : {}) as Fields;
  const { words, ...rest } = describers.get(method)?.(fields) ?? { words: [wordOf(fields['comment']), termOf(fields)] };
  return { name: wordOf(method), text: words.filter((word) => word !== '').join(', '), kind: 'other', ...rest };
}
