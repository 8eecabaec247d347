import { expect, it } from 'vitest';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { buildViewWithLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import { adviseUnknownCause } from '../../recipes/causes.ts';
import { SuppliedQuotes } from './supplied-quotes.ts';
import { withoutUnrelatedQuotes } from './unrelated-quotes.ts';

const stopped: Warning = { code: 'status/stopped', message: '', node: 'node-2', ...adviseUnknownCause() };
const denied = 'FATAL: could not open file "x": Permission denied';
const canary = 'ERROR: relation "quorate_canary" does not exist at character 15';

/** Builds a lab in which node-2 was started at 50 s, and node-3 was killed at 80 s. */
function buildLab(warning: Warning): LabView {
  const view = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], []);
  const changes = [{}, { since: 50_000 }, { state: 'stopped', since: 80_000 }] as const;
  const nodes = view.nodes.map((node, index) => ({ ...node, ...changes[index] }));
  return { ...view, nodes, warnings: [warning], at: 90_000 };
}

it.each([
  [denied, 60_000, true],
  [denied, 20_000, false],
  [canary, 60_000, false],
])('%s at %i explains an unknown cause: %s', (text, at, isQuoted) => {
  const line = { file: 'db', text, level: 'error', count: 1, firstAt: at, lastAt: at } as const;
  const evidence = [{ node: 'node-2', newLogLines: [line], changes: [] }];
  const quote = { node: 'node-2', text, log: { file: 'db', at } };
  const views = [
    new SuppliedQuotes().supply({ ...buildLab(stopped), evidence }),
    withoutUnrelatedQuotes(buildLab({ ...stopped, quote })),
  ];
  for (const { warnings } of views) expect(warnings[0]?.quote).toEqual(isQuoted ? quote : undefined);
});

it('keeps what a client was told about its test write', () => {
  const view = buildLab({ ...stopped, quote: { node: 'node-2', text: canary } });
  expect(withoutUnrelatedQuotes(view)).toEqual(view);
});

it('quotes nothing from before the loss of the node that a server waits for', () => {
  const isKept = (at: number) => {
    const quote = { node: 'node-1', text: 'Transaction timed out', log: { file: 'db', at } };
    const view = buildLab({ code: 'database/api-silent', message: '', waitsFor: ['node-3'], quote });
    return withoutUnrelatedQuotes(view).warnings[0]?.quote !== undefined;
  };
  expect([isKept(20_000), isKept(85_000)]).toEqual([false, true]);
});
