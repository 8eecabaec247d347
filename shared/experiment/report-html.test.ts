import { expect, test } from 'vitest';
import { report } from '../../test/fakes/experiments/report.ts';
import { plotOf } from './plot.ts';
import { reportHtml } from './report-html.ts';
import { findings, verdictWords } from './report-words.ts';

test('places writes by their time and on a logarithmic scale, and ends a fault at the edge', () => {
  const { left, right, lanes, faults } = plotOf(report(), 1064);
  const { top = 0, bottom = 0, dots = [], stale = [] } = lanes[0] ?? {};
  expect(dots.map(({ x, y }) => [x, y])).toEqual([
    [left, bottom],
    [(left + right) / 2, (top + bottom) / 2],
  ]);
  expect([stale[0]?.x, faults[0]?.x, faults[0]?.width]).toEqual([left + 750, left + 250, 750]);
});

test('shades a fault fully only from when it was in place', () => {
  const [fault = expect.fail('no fault')] = report().faults;
  const { left, faults } = plotOf(report({ faults: [{ ...fault, inPlace: 5000, to: 8000 }] }), 1064);
  expect(faults[0]?.certain).toEqual({ x: left + 500, width: 300 });
});

test('gives titles of faults that would overlap rows of their own', () => {
  const [fault = expect.fail('no fault')] = report().faults;
  const faults = [fault, { ...fault, from: 2600 }, { ...fault, from: 8000 }];
  expect(plotOf(report({ faults }), 1064).faults.map(({ y }) => y)).toEqual([0, 18, 0]);
});

test('says what was lost, and never calls an unknown result good', () => {
  expect([verdictWords(report()), ...findings(report())]).toEqual([
    '1 of 2 acknowledged writes was lost',
    'Lost: 1 write from node-1, acknowledged at 5.10 s.',
    'No lasting write for 10.0 s.',
    'Stale reads on node-1: 1 of 3, up to 2.5 s old.',
    'At the end, the rows were read on node-2.',
  ]);
  expect(verdictWords(report({ verdict: 'unknown', why: 'No write was acknowledged.' }))).toBe(
    'Unknown whether writes were lost: No write was acknowledged.',
  );
});

test("keeps users' text as text, and refers to no other file", () => {
  const text = '</title><script>alert("x")</script>';
  const { faults, clients } = report();
  const html = reportHtml(
    report({
      title: text,
      description: text,
      lab: text,
      settings: [text],
      left: [text],
      faults: faults.map((fault) => ({ ...fault, title: text })),
      clients: clients.map((client) => ({ ...client, node: text })),
    }),
  );
  expect(html).toContain('&#60;script&#62;');
  expect(html).not.toMatch(/<script|src=|href=|url\(/);
});
