import type { ExperimentReport } from '../../../shared/model/experiment.ts';

/**
 * Builds a sample report of a ten-second experiment in which one of two acknowledged writes was lost. `overrides`
 * replaces its fields.
 */
export function sampleExperimentReport(overrides: Partial<ExperimentReport> = {}): ExperimentReport {
  const counts = { acknowledged: 2, refused: 0, unknown: 0, lost: 1 };
  const reads = { reads: 3, failedReads: 0, staleReads: 1, maxAge: 2500 };
  return {
    id: 'e1',
    lab: 'a',
    recipe: 'postgres',
    settings: [],
    name: 'split-brain',
    title: 'Split brain',
    description: '',
    database: 'PostgreSQL',
    at: 1_000_000,
    duration: 10_000,
    verdict: 'lost',
    why: null,
    complete: true,
    faults: [{ kind: 'links', title: 'Isolate node-1', nodes: ['node-1'], from: 2500, inPlace: 2800, to: 12_000 }],
    writes: { ...counts, unknownPresent: 0, refusedPresent: 0 },
    lost: [{ node: 'node-1', count: 1, first: 2, last: 2, from: 5100, to: 5100 }],
    gaps: [{ from: 1, to: 10_000 }],
    clients: [
      { node: 'node-1', server: '', ...counts, ...reads, latency: { median: 1, p99: 100, max: 100 }, why: null },
    ],
    readFrom: ['node-2'],
    points: [
      { node: 'node-1', ms: 0, took: 1, result: 'acknowledged' },
      { node: 'node-1', ms: 5000, took: 100, result: 'lost' },
    ],
    stale: [{ node: 'node-1', ms: 7500, age: 2500 }],
    left: [],
    history: [],
    ...overrides,
  };
}
