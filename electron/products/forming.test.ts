import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { createReplica, type Replica } from '../../shared/model/replica.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { buildSamplePlanInput, runningSampleListing, sampleNodeNames } from '../../test/fakes/products/plans.ts';
import { buildViewWithLinkFaults, linkFaultBetween } from '../../test/fakes/shared/linked.ts';
import { cluster, database } from '../../test/fakes/shared/replicas.ts';
import { FormingMemory } from '../core/forming/forming-memory.ts';
import { buildForming, type FormingState } from '../core/forming/forming-view.ts';
import { planPaused } from '../core/forming/paused-plan.ts';
import type { Progress } from '../core/forming/progress.ts';
import type { TypedCommand } from '../core/forming/typed-commands.ts';
import { formatTypedText } from '../core/forming/typed-text.ts';
import { recipes } from './index.ts';
import { readLxdToken } from './lxd/token.ts';
import { readMicroovnToken } from './ovn/microovn/token.ts';
import { findFounder } from '../core/recipes/by-hand.ts';

const observed = { source: '', observedAt: 0, answers: true };
const leader = cluster(['up']).replicas[0] as Replica;

/** Builds the view of three nodes, of which only these have a server. */
function buildView(servers: Readonly<Record<string, Partial<Replica>>> = {}): LabView {
  const replicas = sampleNodeNames.map((node) =>
    node in servers
      ? {
          ...leader,
          node,
          leader: node,
          servers: [{ id: node, address: node, node }],
          serverId: node,
          ...servers[node],
        }
      : createReplica({ node, kind: 'none', ...observed }),
  );
  return buildViewWithLinkFaults([database(replicas)], []);
}

function plan(kind: string, view: LabView) {
  const recipe = recipes.get(kind);
  if (recipe === undefined) throw new Error(`There is no recipe ${kind}.`);
  const lab = buildSamplePlanInput(kind, { resources: runningSampleListing, view }, { form: false });
  return planPaused({ ...lab, recipe, view, pendingNodes: sampleNodeNames }, findFounder(view.databases[0]));
}

function read(kind: string, view: LabView, progress: Partial<Progress> = {}): FormingState {
  const empty = {
    passedProbes: new Set<string>(),
    tokens: new Map(),
    values: new Map(),
    typedCommands: [],
    firewallRules: [],
    busyNodes: [],
  };
  const state = {
    statusCommand: 'status',
    nodesWithoutReplica: [],
    strayEntry: null,
    startingNodes: [],
    heldSteps: [],
    silence: null,
    progress: { ...empty, ...progress },
  };
  return { ...state, plan: plan(kind, view) };
}

const form = (kind: string, view: LabView, progress: Partial<Progress> = {}) =>
  buildForming(read(kind, view, progress), view);

/** Returns a function that shows what a watch would, when it has read this at that second. */
function watch(kind: string) {
  const memory = new FormingMemory();
  return (second: number, view: LabView, progress: Partial<Progress> = {}) => {
    const forming = buildForming(memory.update(read(kind, view, progress), view, second * 1000), view);
    return { ...forming, done: forming?.steps.filter(({ isDone }) => isDone).length };
  };
}

const unobserved = { kind: 'unknown', answers: false, asking: true } as const;

describe.for([...recipes.keys()])('%s, formed by hand', (kind) => {
  it('has steps for every node, each with a command and an explanation, and none that creates a container', () => {
    const { guide, steps } = plan(kind, buildView());
    expect(new Set(guide.map(({ subject }) => subject))).toEqual(new Set(sampleNodeNames));
    expect(
      guide.filter(({ explanation, commands }) => explanation === '' || !commands.some(({ isMain }) => isMain)),
    ).toEqual([]);
    expect(guide.filter(({ node, commands }) => commands.some((command) => command.node !== node))).toEqual([]);
    expect(steps.filter((step) => ['image', 'networks', 'nodes', 'copy'].includes(step.kind))).toEqual([]);
  });

  it('offers nothing, and unticks nothing, however long a member is silent', () => {
    const show = watch(kind);
    const { done } = show(0, buildView({ 'node-1': {} }));
    const silent = buildView({ 'node-1': unobserved });
    show(1, silent);
    const forming = show(600, silent);
    expect(forming).toMatchObject({ done, isUncertain: true, next: { kind: 'wait' } });
    expect(forming.next?.explanation).toContain('cannot see node-1');
    expect(forming.nodes?.[0]).toEqual({ node: 'node-1', state: 'unknown' });
  });
});

it('waits with a token of LXD while every member is Offline', () => {
  const view = buildView({ 'node-1': {} });
  const member = { name: 'node-1', node: 'node-1', address: '', role: 'database', facts: [], ...observed };
  const nextWith = (status: string) => form('lxd', { ...view, members: [{ ...member, status }] })?.next.title;
  expect([nextWith('Online'), nextWith('Offline')]).toEqual(['Create a token for node-2', 'Wait for node-1']);
});

const secret = 'c'.repeat(64);
const token = Buffer.from(JSON.stringify({ secret, fingerprint: 'f'.repeat(64) })).toString('base64');
const withToken: Partial<Progress> = {
  passedProbes: new Set(['add:node-2']),
  tokens: new Map([['add:node-2', { text: token, expiresAt: 5000 }]]),
  values: new Map([['token:node-2', token]]),
};
const failure = (node: string, text: string, output: string, exitCode = 1): TypedCommand => ({
  node,
  text,
  output,
  exitCode,
  at: 1,
});

it('follows the node that was bootstrapped first', () => {
  expect(form('microovn', buildView({ 'node-2': {} }))).toMatchObject({
    steps: [{ title: 'Bootstrap node-2', isDone: true }, {}, {}, {}, { shown: 'microovn cluster join TOKEN' }],
    next: { node: 'node-2', command: 'microovn cluster add node-1' },
  });
});

it('has the token in the next command, and nowhere else', () => {
  const forming = form('microovn', buildView({ 'node-1': {} }), withToken);
  expect(forming?.next.command).toBe(`microovn cluster join ${token}`);
  expect(forming?.nodes[1]).toEqual({
    node: 'node-2',
    state: 'token-issued',
    token: { from: 'node-1', expiresAt: 5000 },
  });
  expect(JSON.stringify({ ...forming, next: { ...forming?.next, command: '' } })).not.toContain(token.slice(0, 20));
});

it('does not advise starting a node whose state is unknown', () => {
  const view = buildView();
  const nodes = view.nodes.map((node) => ({ ...node, state: 'unreachable' as const }));
  const forming = form('microovn', { ...view, nodes });
  expect(forming?.next.kind).toBe('wait');
  expect(forming?.steps.filter(({ isDone }) => isDone)).toEqual([]);
});

describe('a join that has used its token', () => {
  const before = buildView({ 'node-1': {} });
  const member = { name: 'node-1', address: '', role: 'voter', status: null, facts: [], ...observed };
  const halfIn: LabView = {
    ...before,
    members: [member, { ...member, name: 'node-2', role: 'PENDING' }],
    warnings: [{ code: 'member/pending', node: 'node-2', message: '' }],
  };
  const joining = { done: 2, next: { kind: 'wait' }, nodes: [{}, { state: 'joining' }, {}] };

  it('only goes forward, however slow it is, and although an earlier attempt has failed', () => {
    const show = watch('microovn');
    const typedCommands = [failure('node-2', 'microovn cluster join x', 'Error: odd')];
    expect(show(0, before, { ...withToken, typedCommands }).done).toBe(2);
    for (const [second, view, busyNodes] of [
      [1, before, []],
      [2, halfIn, ['node-2']],
      [100, halfIn, ['node-2']],
      [101, halfIn, []],
    ] as const) {
      const forming = show(second, view, { typedCommands, busyNodes });
      expect(forming).toMatchObject(joining);
      expect(forming.mistake).toBeUndefined();
    }
  });

  it('is no mistake before its command is seen, but once it has stayed half way without one', () => {
    const show = watch('microovn');
    expect(show(0, halfIn, withToken)).toMatchObject(joining);
    expect(show(7, halfIn, withToken).next?.kind).toBe('reset');
  });

  it('leaves a member a member, although that gets a new server', () => {
    const { databases } = buildView({ 'node-1': {}, 'node-2': { kind: 'joining', leads: false } });
    const members = [member, { ...member, name: 'node-2' }];
    expect(form('microovn', { ...before, databases, members })?.nodes[1]?.state).toBe('member');
  });

  it('is shown as such to a page that has just opened', () => {
    expect(watch('microovn')(0, halfIn, { busyNodes: ['node-2'] })).toMatchObject(joining);
  });

  it('needs a new token once its command has ended without a member', () => {
    const show = watch('microovn');
    show(0, before, withToken);
    show(1, before);
    expect(show(8, before)).toMatchObject({ done: 1, next: { title: 'Create a token for node-2' } });
  });
});

it('replaces a token whose text it has not seen', () => {
  const { command } = form('microovn', buildView({ 'node-1': {} }), { ...withToken, values: new Map() })?.next ?? {};
  expect(command).toMatch(/^ovsdb-client transact .*"delete".* &&\nmicroovn cluster add node-2$/);
});

it('tells a refused join as one mistake, and goes on with that node', () => {
  const typed = failure(
    'node-3',
    `bash -c 'sudo microovn cluster join ${token}'`,
    'Error: SAN does not contain join token name',
  );
  const forming = form('microovn', buildView({ 'node-1': {} }), { ...withToken, typedCommands: [typed] });
  expect(forming).toMatchObject({
    mistake: {
      title: 'node-3 could not join',
      meaning: expect.stringContaining('not created for node-3'),
      quote: { text: typed.output },
    },
    next: { title: 'Create a token for node-3' },
  });
  expect(forming?.mistake?.command).not.toContain(token);
});

it.for(['microovn status', 'microovn cluster list', 'ls join'])('takes no failure of `%s` for a mistake', (text) => {
  const typedCommands = [failure('node-3', text, 'Error: Database is not yet initialized')];
  expect(form('microovn', buildView({ 'node-1': {} }), { typedCommands })?.mistake).toBeUndefined();
});

it('takes no refused query in the log of a waiting node for a failed join', () => {
  const text = 'rest: GET /core/1.0/cluster: 503 Database is not yet initialized';
  const line = { file: 'daemon', text, level: 'error', count: 1, firstAt: 1, lastAt: 1 } as const;
  const evidence = [{ node: 'node-2', newLogLines: [line], changes: [] }];
  expect(form('microovn', { ...buildView({ 'node-1': {} }), evidence }, withToken)?.mistake).toBeUndefined();
});

it('opens a firewall first, and resets a node whose daemon may still be joining', () => {
  const typed = failure('node-2', 'lxd init --preseed', '', 124);
  const view = buildView({ 'node-1': {} });
  const firewallRules = [{ node: 'node-1', rule: '-A INPUT -p tcp --dport 8443 -j DROP' }];
  expect(form('lxd', view, { typedCommands: [typed], firewallRules })).toMatchObject({
    mistake: { meaning: expect.stringContaining('interrupted') },
    next: { kind: 'repair', node: 'node-1', command: 'iptables -D INPUT -p tcp --dport 8443 -j DROP' },
  });
  expect(form('lxd', view, { typedCommands: [typed] })?.next).toMatchObject({ kind: 'reset', node: 'node-2' });
});

it.for([
  ['an unknown error, twice with different tokens', ['Error: odd', 'Error: odd'], 'reset'],
  ['two different errors', ['Error: odd', 'Error: strange'], 'step'],
  ['a known error, twice', Array<string>(2).fill('Error: No matching cluster join operation found'), 'step'],
  ['an error that leaves something behind', ['Error: The cluster already has a member with name: node-1'], 'reset'],
] as const)('chooses between a retry and a reset after %s', ([, outputs, kind]) => {
  const typedCommands = outputs.map((output, index) => failure('node-2', `lxd init --preseed <${index}.yaml`, output));
  expect(form('lxd', buildView({ 'node-1': {} }), { typedCommands })?.next.kind).toBe(kind);
});

it('starts a daemon that a join has not found, and then stops saying that it is down', () => {
  const typedCommands = [failure('node-2', 'microovn cluster join x', 'dial unix control.socket: no such file')];
  const view = buildView({ 'node-1': {} });
  const remedies = [{ do: 'type', node: 'node-2', command: 'snap start microovn.daemon' }] as const;
  const warnings = [{ code: 'daemon/stopped', node: 'node-2', message: '', remedies }] as const;
  const { next } = form('microovn', { ...view, warnings }, { typedCommands }) ?? {};
  expect(next).toMatchObject({ kind: 'repair', command: 'snap start microovn.daemon' });
  expect(form('microovn', view, { typedCommands })?.mistake).not.toHaveProperty('meaning');
});

it('names a second cluster in the headline, and a cluster of one member without a warning colour', () => {
  const getVerdict = (view: LabView) =>
    computeVerdict({ ...view, forming: form('microovn', view) ?? undefined } as LabView, 0);
  const foreign = { foreign: true, kind: 'spare', leads: false, votes: false } as const;
  expect(getVerdict(buildView({ 'node-1': {}, 'node-3': foreign }))).toMatchObject({
    text: 'Two separate clusters',
    mark: 'warn',
  });
  expect(getVerdict(buildView({ 'node-1': {} }))).toMatchObject({
    text: 'One member, no redundancy',
    background: 'none',
  });
});

it('keeps an outage red beside a second cluster', () => {
  const [first, second, third] = cluster(['up', 'silent', 'up']).replicas as [Replica, Replica, Replica];
  const replicas = [first, second, { ...third, foreign: true, kind: 'spare', leads: false, votes: false } as const];
  const view = buildViewWithLinkFaults([database(replicas)], linkFaultBetween(1, 2));
  expect(computeVerdict({ ...view, forming: form('microovn', view) ?? undefined } as LabView, 0).mark).toBe('danger');
});

it('types a value that a step generates as a shell variable', () => {
  const { commands = [] } = plan('postgres', buildView()).guide.find(({ title }) => title === 'Create the roles') ?? {};
  const text = formatTypedText(commands, new Map([['replicator-password', 'old']]));
  expect(text).toMatch(
    /^replicator_password=\$\(openssl rand -hex 16\) &&\n[^]*<<EOF &&\n\*:\*:\*:replicator:\$\{replicator_password\}\nEOF\n/,
  );
});

it("finds MicroOVN's token by its hash, and LXD's with its expiry", () => {
  const row = { secret_hash: createHash('sha256').update(secret).digest('hex'), expires: 0 };
  const rows = JSON.stringify([{ rows: [row] }]);
  expect(readMicroovnToken(rows, ['other', `${token}\r\n`])).toEqual({ text: token, expiresAt: null });
  expect(readMicroovnToken(rows, ['other'])?.text).toBeNull();
  expect(readMicroovnToken('[{"rows":[]}]', [token])).toBeNull();
  const text = Buffer.from('{"expires_at":"2027-01-01T00:00:00Z"}').toString('base64');
  expect(readLxdToken(`node-20,x\nnode-2,${text},soon\n`, 'node-2')).toEqual({ text, expiresAt: Date.UTC(2027, 0, 1) });
});
