import { expect, it } from 'vitest';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { buildViewWithLinkFaults } from '../../../../../test/fakes/shared/linked.ts';
import { cluster } from '../../../../../test/fakes/shared/replicas.ts';
import { applyExcuse } from './excuse.ts';
import { Silence } from './silence.ts';

const raft = cluster(['up', 'up', 'up']);
const silent = { kind: 'unknown', answers: false, asking: true, silentSince: 1 } as const;
const behind: Warning = { code: 'replica/behind', message: 'Behind.', node: 'node-2', database: raft.id };
const noQuorum: Warning = { code: 'database/no-quorum', message: 'No quorum.', database: raft.id };

function buildView(changes: Readonly<Record<string, Partial<Replica>>>, ...warnings: Warning[]): LabView {
  const replicas = raft.replicas.map((one) => ({ ...one, ...changes[one.node] }));
  return { ...buildViewWithLinkFaults([{ ...raft, replicas }], []), runId: null, warnings };
}

const show = (silence: Silence, view: LabView) => silence.listExcuses(view).reduce(applyExcuse, view).warnings;

it('names the silent nodes in place of what a product concludes from their old reports', () => {
  const warnings = show(new Silence(), buildView({ 'node-2': silent, 'node-3': silent }, behind, noQuorum));
  expect(warnings).toMatchObject([
    { code: 'computer/overloaded', message: expect.stringContaining('from node-2 and node-3') },
  ]);
  expect(warnings[0]).not.toHaveProperty('informational');
});

it('keeps a warning from before the silence, which is then only a remark', () => {
  const silence = new Silence();
  expect(show(silence, buildView({}, behind))).toEqual([behind]);
  expect(show(silence, buildView({ 'node-2': silent }, behind))).toMatchObject([behind, { informational: true }]);
});

it('keeps a warning about a node that is heard', () => {
  const own: Warning = { code: 'daemon/stopped', message: 'Stopped.', node: 'node-3' };
  expect(show(new Silence(), buildView({ 'node-2': silent }, own))).toContainEqual(own);
});
