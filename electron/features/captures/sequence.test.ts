import { expect, it } from 'vitest';
import type { MessageRow, SequenceDiagram } from '../../../shared/model/capture.ts';
import {
  decodeOvnFrames,
  electionCuts,
  buildIsolationCuts,
  readRecordedFrames,
} from '../../../test/fakes/captures/election.ts';
import { CutHistory } from './cut-history.ts';
import { buildSequenceDiagram } from './sequence.ts';

const frames = readRecordedFrames('election');
const { messages } = decodeOvnFrames(frames);
const all = { folds: true, count: 1000 };
const arrows = ({ rows }: SequenceDiagram) => rows.filter((row) => row.type === 'message');
const lineOf = ({ from, to, name, text, role, fate }: MessageRow) =>
  [`${from} > ${to} ${name}`, text, role?.text, fate].filter(Boolean).join(' | ');

it('draws a recorded election, and marks what the cut has lost', () => {
  const shown = arrows(buildSequenceDiagram(messages, electionCuts(), all));
  const first = shown.findIndex(({ kind }) => kind === 'election');
  expect(shown.slice(first, first + 9).map(lineOf)).toEqual([
    'node-3 > node-2 vote_request | pre-vote, term 3, last entry 12 | candidate, term 3 | lost',
    'node-3 > node-1 vote_request | pre-vote, term 3, last entry 12',
    'node-1 > node-3 vote_reply | pre-vote, granted, term 3',
    'node-3 > node-2 vote_request | term 4, last entry 12 | candidate, term 4 | lost',
    'node-3 > node-1 vote_request | term 4, last entry 12',
    'node-1 > node-3 vote_reply | granted, term 4',
    'node-3 > node-2 append_request | 1 entry after 12, term 4 | leader, term 4 | lost',
    'node-3 > node-1 append_request | 1 entry after 12, term 4',
    'node-1 > node-3 append_reply | OK, 1 entry, term 4 | follower, term 4',
  ]);
  expect(shown.filter(({ fate, from, to }) => fate !== null && from !== 'node-2' && to !== 'node-2')).toEqual([]);
});

it('also marks the message that was lost just before the engine listed the cut', () => {
  const shown = arrows(buildSequenceDiagram(messages, electionCuts(), { ...all, folds: false }));
  expect(shown.find(({ fate }) => fate !== null)).toMatchObject({ from: 'node-2', to: 'node-3', fate: 'lost' });
});

it('folds routine messages without losing one, and gives a part of its rows', () => {
  const { rows } = buildSequenceDiagram(messages, electionCuts(), all);
  expect(rows.reduce((sum, row) => sum + (row.type === 'fold' ? row.count : 1), 0)).toBe(messages.length);
  expect(rows.length).toBeLessThan(messages.length / 3);
  expect(buildSequenceDiagram(messages, electionCuts(), { ...all, folds: false }).rows).toHaveLength(messages.length);
  expect(buildSequenceDiagram(messages, electionCuts(), { ...all, count: 2 })).toEqual({
    parties: ['node-1', 'node-2', 'node-3'],
    rows: rows.slice(-2),
    earlier: rows.length - 2,
  });
  expect(buildSequenceDiagram(messages, electionCuts(), { ...all, count: 2, from: 1 }).rows).toEqual(rows.slice(1, 3));
});

it('calls nothing lost without a known cut, or that was acknowledged at once', () => {
  const fates = (cuts: CutHistory, shown = messages) =>
    new Set(arrows(buildSequenceDiagram(shown, cuts, all)).map(({ fate }) => fate));
  expect(fates(new CutHistory())).toEqual(new Set([null, 'resent']));
  const start = (frames[0]?.epochMicros ?? 0) / 1000;
  expect(fates(buildIsolationCuts('node-2', start - 5000, start + 5000), messages.slice(0, 40))).toEqual(
    new Set([null]),
  );
});

it('takes no role from a message that was held back', () => {
  const vote = messages.filter(({ message }) => message.role?.text === 'candidate, term 4');
  expect(arrows(buildSequenceDiagram([...messages, ...vote], new CutHistory(), all)).slice(-2)).not.toContainEqual(
    expect.objectContaining({ role: expect.anything() as unknown }),
  );
});

it('finds the votes although every third packet before them is missing', () => {
  const votes = (seen: typeof messages) => seen.filter(({ message }) => message.name === 'vote_reply').length;
  const first = messages.find(({ message }) => message.kind === 'election')?.origin.number ?? 0;
  const rest = frames.filter((_frame, index) => index >= first - 1 || index % 3 !== 0);
  expect([votes(messages), votes(decodeOvnFrames(rest).messages)]).toEqual([2, 2]);
});

it('shows the packet in a recorded tunnel', () => {
  expect(decodeOvnFrames(readRecordedFrames('geneve')).rows).toMatchObject([
    { from: 'node-1', service: 'Geneve', text: 'VNI 1, port 1 to 3: 10.0.0.1 → 10.0.0.2 ICMP echo request' },
    { from: 'node-2', service: 'Geneve', text: 'VNI 1, port 3 to 1: 10.0.0.2 → 10.0.0.1 ICMP echo reply' },
  ]);
});
