import { expect, test } from 'vitest';
import { sampleExperimentReport } from '../../test/fakes/experiments/report.ts';
import { layOutPlot } from './plot.ts';
import { renderExperimentReport } from './report-html.ts';
import { listExperimentFindings, describeExperimentVerdict } from './report-text.ts';

test('places writes by their time and on a logarithmic scale, and ends a fault at the edge', () => {
  const { left, right, lanes, faults } = layOutPlot(sampleExperimentReport(), 1064);
  const { top = 0, bottom = 0, dots = [], stale = [] } = lanes[0] ?? {};
  expect(dots.map(({ x, y }) => [x, y])).toEqual([
    [left, bottom],
    [(left + right) / 2, (top + bottom) / 2],
  ]);
  expect([stale[0]?.x, faults[0]?.x, faults[0]?.width]).toEqual([left + 750, left + 250, 750]);
});

test('shades a fault fully only from when it was in place', () => {
  const [fault = expect.fail('no fault')] = sampleExperimentReport().faults;
  const { left, faults } = layOutPlot(
    sampleExperimentReport({ faults: [{ ...fault, inPlace: 5000, to: 8000 }] }),
    1064,
  );
  expect(faults[0]?.certainSpan).toEqual({ x: left + 500, width: 300 });
});

test('gives titles of faults that would overlap rows of their own', () => {
  const [fault = expect.fail('no fault')] = sampleExperimentReport().faults;
  const faults = [fault, { ...fault, from: 2600 }, { ...fault, from: 8000 }];
  expect(layOutPlot(sampleExperimentReport({ faults }), 1064).faults.map(({ y }) => y)).toEqual([0, 18, 0]);
});

test('says what was lost, and never calls an unknown result good', () => {
  expect([
    describeExperimentVerdict(sampleExperimentReport()),
    ...listExperimentFindings(sampleExperimentReport()),
  ]).toEqual([
    '1 of 2 acknowledged writes was lost',
    'Lost: 1 write from node-1, acknowledged at 5.10 s.',
    'Writes stopped or were lost for 10.0 s.',
    'Stale reads on node-1: 1 of 3, up to 2.5 s old.',
    'At the end, the rows were read on node-2.',
  ]);
  expect(
    describeExperimentVerdict(sampleExperimentReport({ verdict: 'unknown', why: 'No write was acknowledged.' })),
  ).toBe('Unknown whether writes were lost: No write was acknowledged.');
});

test("keeps users' text as text, and refers to no other file", () => {
  const text = '</title><script>alert("x")</script>';
  const { faults, clients } = sampleExperimentReport();
  const html = renderExperimentReport(
    sampleExperimentReport({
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
