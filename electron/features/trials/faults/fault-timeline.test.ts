import { afterEach, expect, test, vi } from 'vitest';
import { FaultTimeline } from './fault-timeline.ts';

afterEach(() => void vi.useRealTimers());

test('each kind of fault records when its end began', () => {
  vi.useFakeTimers({ now: 1000 });
  const timeline = new FaultTimeline();
  for (const operation of ['kill', 'pause', 'cut', 'bad', 'restart'] as const)
    timeline.recordNodeAction(`node-${operation}`, operation, operation, 900);
  vi.setSystemTime(6000);
  timeline.recordNodeAction('node-kill', 'start', '', 5000);
  timeline.recordNodeAction('node-pause', 'resume', '', 5000);
  timeline.recordNodeAction('node-cut', 'reconnect', '', 5000);
  timeline.recordDiskFaultEnd('node-bad', 'bad', 5000);
  expect(timeline.listSpans(100).map(({ ending }) => ending)).toEqual([4900, 4900, 4900, 4900, 900]);
});
