import { expect, it } from 'vitest';
import { analyseFaults } from '../../../shared/incident/faults.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { withUnobserved } from '../../../test/fakes/shared/unobserved.ts';
import { showFailingClient } from './failing-client.ts';

const client = { database: 'nb', node: 'node-3', server: 'node-1', error: 'locked' };

it('turns a green headline into an outage, whose fault quotes the client', () => {
  const view = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], []);
  expect(computeVerdict(view, view.at).mark).toBe('ok');
  const shown = showFailingClient(view, client);
  expect(computeVerdict(shown, view.at)).toMatchObject({ mark: 'danger', healthy: false });
  expect(analyseFaults(shown, []).faults).toMatchObject([
    { warnings: [{ quote: { node: 'node-3', text: 'locked' } }] },
  ]);
});

it('shows the outage beside a silent node', () => {
  const view = buildViewWithLinkFaults([withUnobserved(cluster(['up', 'up', 'up']), 'node-2')], []);
  const warnings = [{ code: 'computer/overloaded', message: 'Quorate hears nothing from node-2.' } as const];
  expect(computeVerdict(showFailingClient({ ...view, warnings }, client), view.at).mark).toBe('danger');
});

it('adds nothing to a view that already says why writes fail', () => {
  const view = buildViewWithLinkFaults([cluster(['up', 'silent', 'silent'])], []);
  expect(showFailingClient(view, client)).toBe(view);
});
