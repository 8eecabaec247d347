import { expect, it } from 'vitest';
import { deferred } from '../../lib/deferred.ts';
import { ResponseSequencer } from './response-sequencer.ts';

it('ignores responses that are older than the last one, or about removed objects', async () => {
  const newest = new ResponseSequencer();
  const [first, second] = [deferred(), deferred()];
  const taken: string[] = [];
  const ask = (name: string, answered: Promise<void>) =>
    newest.track(async (asked) => {
      await answered;
      for (const id of ['a', 'b']) if (newest.accept(id, asked)) taken.push(`${id} of ${name}`);
    });
  const asking = [ask('first', first.promise), ask('second', second.promise)];
  newest.markRemoved('b');
  second.resolve();
  await asking[1];
  first.resolve();
  await asking[0];
  expect(taken).toEqual(['a of second']);
  await ask('third', Promise.resolve());
  expect(taken).toEqual(['a of second', 'a of third', 'b of third']);
});
