import { expect, it } from 'vitest';
import { linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import type { Warning } from '../model/warning.ts';
import { analyseFaults } from './faults.ts';

const unheard = (node: string): Warning => {
  const quote = { node: 'node-1', text: `${node}: no response to inactivity probe` };
  return { code: 'replica/unreachable', node, database: 'nb', message: 'A symptom.', quote };
};

it('a cut has the line of a server that it explains, and of no other', () => {
  const quoteOf = (...warnings: Warning[]) =>
    analyseFaults(buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], linkFaultBetween(1, 3), { warnings }), [])
      .faults[0]?.warnings[0]?.quote;
  expect(quoteOf(unheard('node-2'), unheard('node-3'))?.text).toBe('node-3: no response to inactivity probe');
  expect(quoteOf(unheard('node-2'))).toBeUndefined();
});
