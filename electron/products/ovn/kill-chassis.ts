import type { Step } from '../../core/steps/step.ts';

/**
 * A step that kills a running node before its chassis is deleted from the Southbound, so that its ovn-controller cannot
 * register it again.
 */
export const killChassisStep = (node: string): Step => ({
  kind: 'power-cut',
  id: `end:${node}`,
  title: `Kill ${node}`,
  timeout: 30_000,
  note: 'Otherwise its ovn-controller would create its chassis again.',
  nodes: [node],
});
