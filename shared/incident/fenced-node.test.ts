import { expect, it } from 'vitest';
import { buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { byPacemaker, membership, twoBackups, withNodes } from '../../test/fakes/shared/states.ts';
import type { Fencing } from '../model/fencing.ts';
import type { NodeState } from '../model/node.ts';
import type { Warning } from '../model/warning.ts';
import { listRepairs } from '../verdict/repairs.ts';
import { analyseFaults } from './faults.ts';

function buildLab(state: NodeState, change: Partial<Fencing>, warnings: readonly Warning[] = []) {
  const fencing = { favouredNode: null, fencedNodes: [], awaitedNodes: [], ...change };
  const view = buildViewWithLinkFaults([membership({ fencing }), twoBackups(byPacemaker)], []);
  return { ...withNodes(view, { 'node-3': { state } }), warnings, at: 1 };
}

it('says who has fenced a node', () => {
  const lab = buildLab('stopped', { fencedNodes: [{ node: 'node-3', by: 'node-1' }] });
  expect(analyseFaults(lab, []).faults).toMatchObject([
    { stateText: 'node-3 is fenced by node-1', eventText: 'node-3 was fenced by node-1' },
  ]);
});

it('shows a failed fencing with the fault of its target, and does not offer to resume that node', () => {
  const kill = { do: 'kill', nodes: ['node-3'] } as const;
  const failure: Warning = {
    code: 'fencing/failed',
    traits: ['cause', 'absence', 'node-fault'],
    message: 'It has failed.',
    node: 'node-3',
    remedies: [kill],
  };
  const lab = buildLab('paused', { awaitedNodes: ['node-3'] }, [failure]);
  expect(analyseFaults(lab, []).faults).toMatchObject([{ kind: 'node', warnings: [failure] }]);
  expect(listRepairs(lab, [])).toEqual([kill]);
});

it('advises healing a partition before starting the node that was fenced for it', () => {
  const cut: Warning = { code: 'link/cut', message: 'node-3 is cut off.', remedies: [{ do: 'heal' }] };
  const lab = buildLab('stopped', { fencedNodes: [{ node: 'node-3', by: 'node-1' }] }, [cut]);
  expect(analyseFaults(lab, []).faults).toMatchObject([{ kind: 'links' }]);
  expect(listRepairs(lab, [])).toEqual([{ do: 'heal' }, { do: 'start', nodes: ['node-3'] }]);
});

it('counts an exit during a partition as a fault only once no fencing has been reported for it', () => {
  const cut: Warning = { code: 'link/cut', message: 'node-3 is cut off.' };
  const exit = { state: 'stopped', ended: 'exit code 1', since: 1000 } as const;
  const lab = withNodes(buildLab('stopped', {}, [cut]), { 'node-3': exit });
  expect([2000, 60_000].map((at) => analyseFaults({ ...lab, at }, []).faults.length)).toEqual([1, 2]);
});
