import { expect, it } from 'vitest';
import type { ResultEntry } from '../../../shared/model/result.ts';
import { toStoredWriting, type WritingView } from '../../../shared/model/writing.ts';
import { buildWritingView } from '../../../test/fakes/shared/writing.ts';
import { describeResult } from '../describe-result.ts';
import { mergeWritingRuns } from './merge.ts';

const outages = [{ from: 1000, to: 17_300 }];
const client = { sessionAt: 0, lostBefore: 0, outages, failedOn: [], lost: 37, atRisk: 0, isPartial: false };
const faults = [{ happened: 'node-1 was killed', at: 1000, quote: null }];
const unmeasured = { lab: 'a', at: 1000, until: 30_000, isRepaired: true, faults, headlines: [] };
const incident: ResultEntry = {
  id: 'incident',
  kind: 'incident',
  lab: 'a',
  at: 1000,
  figures: { ...unmeasured, client },
};

function listIds(view: Partial<WritingView>, other: ResultEntry = incident): readonly string[] {
  const figures = toStoredWriting('a', buildWritingView({ endedAt: 60_000, ...view }), 60_000);
  return mergeWritingRuns([other, { id: 'run', kind: 'writing', lab: 'a', at: 0, figures }]).map(({ id }) => id);
}

it('lists an incident and its run as one entry, which has the title of the card', () => {
  expect(listIds({ lost: 37 })).toEqual(['incident']);
  expect(describeResult(incident)).toMatchObject({
    mark: 'danger',
    title: 'Writes stopped for 16.3\u00A0s; 37 lost',
    subject: 'node-1 was killed',
  });
});

it('keeps a run that has a finding of its own, or whose incident was stored without its measurements', () => {
  for (const ids of [
    listIds({ lost: 38 }),
    listIds({ unchecked: 3 }),
    listIds({}, { ...incident, figures: unmeasured }),
  ])
    expect(ids).toEqual(['incident', 'run']);
});
