import { describe, expect, it } from 'vitest';
import type { FoundNode } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { listHostWarnings, deriveLabState, buildLabView, type LabViewInput } from './lab-view.ts';
import type { Observations } from '../observers/observer.ts';
import { NodeExitTracker } from './node-exit-tracker.ts';

const node = (name: string, state: FoundNode['state'], labels = {}) => ({ node: name, state, labels }) as FoundNode;
const members = (...names: string[]) =>
  ({
    databases: [],
    members: names.map((name) => ({ name, role: 'voter', answers: true })),
  }) as unknown as Observations;

describe('the state of a lab', () => {
  const running = [node('node-1', 'running'), node('node-2', 'running')];

  it('is incomplete while a node is not a member', () => {
    expect(deriveLabState(running, members('node-1'), null, true)).toBe('incomplete');
    expect(deriveLabState(running, members('node-1', 'node-2'), null, true)).toBe('complete');
  });

  it('is incomplete while a member is not completely set up', () => {
    const all = members('node-1', 'node-2');
    expect(deriveLabState(running, { ...all, unfinishedMembers: new Set(['node-2']) }, null, true)).toBe('incomplete');
    expect(deriveLabState(running, { ...all, unfinishedMembers: new Set() }, null, true)).toBe('complete');
  });

  it('is incomplete if a node is not set up, even if nothing says who is a member', () => {
    expect(deriveLabState(running, members(), null, true)).toBe('unknown');
    expect(deriveLabState(running, { ...members(), unfinishedMembers: new Set(['node-1']) }, null, true)).toBe(
      'incomplete',
    );
  });

  it('is unknown while a node may or may not be a member', () => {
    const seen = { ...members('node-1'), possibleMembers: ['node-2'] };
    expect(deriveLabState(running, seen, null, true)).toBe('unknown');
    expect(deriveLabState([...running, node('node-3', 'running')], seen, null, true)).toBe('incomplete');
  });

  it('is complete although a load balancer is not a member', () => {
    const balancer = node('balancer', 'running', { [labelKeys.role]: 'balancer' });
    expect(deriveLabState([...running, balancer], members('node-1', 'node-2'), null, true)).toBe('complete');
    expect(deriveLabState([...running, balancer], members('node-1'), null, true)).toBe('incomplete');
  });

  it('is complete without a cluster if none was requested, once every node was started', () => {
    expect(deriveLabState(running, members(), null, false)).toBe('complete');
    expect(deriveLabState(running, members('node-1'), null, false)).toBe('complete');
    expect(deriveLabState([...running, node('node-3', 'created')], null, null, false)).toBe('incomplete');
    expect(deriveLabState(running, null, 'run-1', false)).toBe('forming');
  });
});

it('warns of a host that does not respond, and names its nodes', () => {
  const on = (name: string, host: string, state: FoundNode['state']) => ({ ...node(name, state), host });
  const nodes = [on('node-1', 'm1', 'running'), on('node-2', 'm2', 'unreachable'), on('node-3', 'm2', 'unreachable')];
  expect(listHostWarnings(nodes).map(({ message }) => message)).toEqual([
    'm2 does not respond. node-2 and node-3 are on this host and may still run.',
  ]);
  // The whole engine does not respond.
  expect(listHostWarnings([node('node-1', 'unreachable')])).toEqual([]);
});

describe('a lab in which node-2 is not a member', () => {
  const warnings = [
    { code: 'port/unbound', message: '', unfinished: true },
    { code: 'database/even-voters', message: '' },
  ] as const;
  const viewOf = (more: Partial<LabViewInput>) =>
    buildLabView({
      lab: 'a',
      resources: {
        nodes: ['node-1', 'node-2'].map((name) => ({
          ...node(name, 'running'),
          id: name,
          attachedNetworks: [],
          since: 0,
        })),
        networks: [],
        listingErrors: [],
      },
      request: { name: 'a', recipe: 'microovn', nodes: 2, memoryMiB: 256, settings: {} },
      recipeTitle: '',
      networkTitles: new Map(),
      formsCluster: true,
      runId: null,
      observations: { ...members('node-1'), services: new Map(), answers: new Map(), warnings },
      usage: new Map(),
      exitTracker: new NodeExitTracker(),
      now: 60_000,
      ...more,
    });
  const codes = (more: Partial<LabViewInput>) => viewOf(more).warnings.map(({ code }) => code);

  it('says so', () => {
    expect(viewOf({}).nodes.map(({ outside }) => outside)).toEqual([undefined, true]);
    expect(codes({})).toEqual(['node/not-a-member', 'port/unbound', 'database/even-voters']);
  });

  it('has no warning while a run or the user forms it', () => {
    expect([codes({ formsCluster: false }), codes({ runId: 'run-1' })]).toEqual([[], []]);
  });

  it('has no warning of a lost quorum during its deploy, unless a node is broken', () => {
    const lost = [{ code: 'database/no-quorum', message: '' }] as const;
    const observations = { ...members('node-1'), services: new Map(), answers: new Map(), warnings: lost };
    const run = { runId: 'run-1', observations };
    const stopped = {
      nodes: [{ ...node('node-1', 'stopped'), attachedNetworks: [] }],
      networks: [],
      listingErrors: [],
    };
    expect(codes({ ...run, isDeploy: true })).toEqual([]);
    expect(codes({ ...run, isDeploy: true, resources: stopped })).toEqual(['database/no-quorum']);
    expect(codes(run)).toEqual(['database/no-quorum']);
  });

  it('also warns for a minute of a program that was killed for memory', () => {
    const endings = new NodeExitTracker();
    endings.record({ at: 10_000, kind: 'node', action: 'oom', lab: 'a', name: 'node-1', id: 'node-1', exitCode: null });
    expect(codes({ exitTracker: endings })).toContain('node/out-of-memory');
    expect(codes({ exitTracker: endings, now: 70_000 })).not.toContain('node/out-of-memory');
  });

  it('does not warn about a node that the user has removed', () => {
    expect(codes({ currentAndFormerMembers: new Set(['node-2']) })).not.toContain('node/not-a-member');
  });
});
