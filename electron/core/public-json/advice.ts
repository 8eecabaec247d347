import type { Warning } from '../../../shared/model/warning.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { Advice, Remedy } from '../../../shared/verdict/remedy.ts';
import { computedKey, fromModelKey, type JsonKeys } from './keys.ts';

/** Maps a verb to its released name in the public JSON, where `reconnect` is called `restore`. */
export const toReleasedVerb = <Verb extends string>(verb: Verb) =>
  (verb === 'reconnect' ? 'restore' : verb) as Exclude<Verb, 'reconnect'> | 'restore';

/** The keys of a remedy in the public JSON, each with its type. The public JSON calls an action `flow`. */
export const remedyKeys: JsonKeys<Remedy, Json.Remedy> = {
  do: computedKey('text', (remedy: Remedy) => (remedy.do === 'action' ? 'flow' : toReleasedVerb(remedy.do))),
  nodes: ['text'],
  caution: 'text',
  flow: fromModelKey('action', 'text'),
  node: 'text',
  settings: 'any',
  backAs: 'text',
  command: 'text',
  from: 'number',
  force: 'flag',
  remove: 'text',
};

const quoteKeys: JsonKeys<Quote, Json.Quote> = { node: 'text', text: 'text', log: { file: 'text', at: 'number' } };

/** The public JSON keys of the advice that warnings and impairments carry. */
export const adviceKeys: JsonKeys<Advice, Json.Advice> = { fix: 'text', remedies: [remedyKeys], quote: quoteKeys };

/** The public JSON keys of a warning. */
export const warningKeys: JsonKeys<Warning, Json.Warning> = {
  code: 'text',
  message: 'text',
  node: 'text',
  database: 'text',
  unfinished: 'flag',
  peers: ['text'],
  informational: 'flag',
  followsFrom: { code: 'text', node: 'text', database: 'text', message: 'text' },
  ...adviceKeys,
};
