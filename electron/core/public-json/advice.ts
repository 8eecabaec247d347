import type { Warning } from '../../../shared/model/warning.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { Advice, Remedy } from '../../../shared/verdict/remedy.ts';
import { computed, from, type Keys } from './keys.ts';

/** Maps a verb to its released name in the public JSON, where `reconnect` is called `restore`. */
export const releasedVerb = <Verb extends string>(verb: Verb) =>
  (verb === 'reconnect' ? 'restore' : verb) as Exclude<Verb, 'reconnect'> | 'restore';

/** The public JSON keys of a remedy: an operation that repairs a lab. */
export const remedyKeys: Keys<Remedy, Json.Remedy> = {
  do: computed('text', (remedy: Remedy) => (remedy.do === 'action' ? 'flow' : releasedVerb(remedy.do))),
  nodes: ['text'],
  caution: 'text',
  flow: from('action', 'text'),
  node: 'text',
  settings: 'any',
  backAs: 'text',
  command: 'text',
  from: 'number',
  force: 'flag',
  remove: 'text',
};

const quoteKeys: Keys<Quote, Json.Quote> = { node: 'text', text: 'text', log: { file: 'text', at: 'number' } };

/** The public JSON keys of the advice that warnings and impairments carry. */
export const adviceKeys: Keys<Advice, Json.Advice> = { fix: 'text', remedies: [remedyKeys], quote: quoteKeys };

/** The public JSON keys of a warning. */
export const warningKeys: Keys<Warning, Json.Warning> = {
  code: 'text',
  message: 'text',
  node: 'text',
  database: 'text',
  unfinished: 'flag',
  peers: ['text'],
  ...adviceKeys,
};
