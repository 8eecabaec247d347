import type { WritingView } from '../../../shared/model/writing.ts';

/** Builds the state of a Keep writing that was switched on at the time 0, and has found all its writes. */
export const buildWritingView = (overrides: Partial<WritingView> = {}): WritingView => ({
  state: 'writing',
  waitsFor: null,
  startedAt: 0,
  endedAt: null,
  acknowledged: 100,
  failed: 0,
  atRisk: 0,
  lost: 0,
  unchecked: 0,
  atRiskGroups: [],
  clients: [],
  lastPause: null,
  longestPause: null,
  spans: [],
  problem: null,
  ...overrides,
});
