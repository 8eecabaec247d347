import type { Step } from '../../core/steps/step.ts';

/** For a node that still runs when its chassis is deleted. */
export const endChassisStep = (node: string): Step => ({
  kind: 'power-cut',
  id: `end:${node}`,
  title: `Kill ${node}`,
  timeout: 30_000,
  note: 'Otherwise its ovn-controller would create its chassis again.',
  nodes: [node],
});
