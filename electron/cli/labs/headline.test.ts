import { expect, it } from 'vitest';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { buildHeadlineWithRepairs, formatHeadlineWithRepairs } from './headline.ts';

const about = (node: string, ...commands: readonly string[]): Warning => ({
  code: 'product/diagnosis',
  message: `${node} has a fault.`,
  node,
  remedies: commands.map((command) => ({ do: 'type', node, command })),
});

it('tells the repairs of another fault from the alternatives for one', () => {
  const warnings = [about('node-1', 'one', 'two'), about('node-2', 'three')];
  const view = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], [], { warnings });
  const lines = formatHeadlineWithRepairs({ ...view, ...buildHeadlineWithRepairs(view) });
  expect(lines.flatMap((line) => /^ +(\w+ \d):/.exec(line)?.[1] ?? [])).toEqual(['fix 1', 'or 2', 'fix 3']);
});
