import { expect, it } from 'vitest';
import type { Warning } from '../../../shared/model/warning.ts';
import { withReplicaOverrides } from '../../../test/fakes/shared/judged.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { quoteHoldMs, QuoteStabiliser } from './quote-stabiliser.ts';

/** A leader that refuses clients with this error. */
function refusing(text: string, at: number, fix = 'The cause is not known.') {
  const why = `node-1 refuses clients: ${text}`;
  const quote = { node: 'node-2', text, log: { file: 'server', at } };
  const warning: Warning = { code: 'client/refused', message: 'It fails.', node: 'node-1', database: 'nb', fix, quote };
  const database = withReplicaOverrides(cluster(['up', 'up'], true, { outage: { why } }), {
    'node-1': { refusesClients: why },
    'node-2': { impaired: { cause: 'behind', message: 'node-2 is behind', fix, quote } },
  });
  return { databases: [database], warnings: [warning] };
}

function differentViews(errorAt: (second: number) => string, seconds: number): number {
  const quotes = new QuoteStabiliser();
  const views = Array.from({ length: seconds }, (_, at) =>
    quotes.stabilise(refusing(errorAt(at), at * 1000), at * 1000),
  );
  return views.filter((view, at) => JSON.stringify(view) !== JSON.stringify(views[at - 1])).length;
}

it('shows one error for many retries', () => {
  expect(differentViews((second) => `[${second}] no segment at 0/${(second + 256).toString(16)}`, 500)).toBe(1);
  expect(differentViews((second) => (second % 7 === 0 ? 'reset by peer' : 'timed out'), 500)).toBe(2);
  expect(differentViews((second) => 'x'.repeat(second + 1), 300)).toBe(300_000 / quoteHoldMs.beforeNewWording);
});

it('shows an error at once if it has another cause, or the problem was over', () => {
  const quotes = new QuoteStabiliser();
  quotes.stabilise(refusing('read-only', 0), 0);
  expect(quotes.stabilise(refusing('no such role', 1, 'Create it.'), 1)).toEqual(
    refusing('no such role', 1, 'Create it.'),
  );
  quotes.stabilise({ databases: [], warnings: [] }, 2);
  expect(quotes.stabilise(refusing('no such table', 3, 'Create it.'), 3)).toEqual(
    refusing('no such table', 3, 'Create it.'),
  );
});

it('masks secrets wherever the error stands, and leaves out control characters', () => {
  const error = `bad "host=a password=hunter2"\n\u001b[2Jtoken ${'a1B2'.repeat(12)}`;
  const masked = 'bad "host=a password=$PASSWORD" [2Jtoken $TOKEN';
  expect(new QuoteStabiliser().stabilise(refusing(error, 0), 0)).toEqual(refusing(masked, 0));
});
