import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { RpcClient } from '../../../shared/rpc/rpc-client.ts';
import type { CallInput, CallName } from '../../../shared/rpc/rpc.ts';
import { buildLabLabels } from '../../engines/labels.ts';
import { EngineWatch } from '../../engines/routing/engine-watch.ts';
import { recipes } from '../../products/index.ts';
import { createMemoryTransports } from '../../lib/rpc/memory-transport.ts';
import { serveClient } from '../../lib/rpc/rpc-server.ts';
import { createWorkbench, type Workbench } from '../../backend/workbench.ts';

/** Invalid input that a page could send, passed through the whole backend with an engine that has one lab. */
const ready: EngineHealth = {
  state: 'ready',
  engine: 'fake',
  version: '1',
  apiVersion: '1',
  cores: 2,
  memoryMiB: 2048,
  tried: [],
  message: '',
  fix: '',
};
const engine = new FakeEngine();
let workbench: Workbench;
let client: RpcClient;
let before: unknown;

/** All objects in the engine. */
const everything = async () => ({ ...(await engine.list()), subnets: await engine.networks.listSubnets() });

beforeAll(async () => {
  const { signal } = new AbortController();
  const request = { name: 'mine', recipe: 'ovn-raft', nodes: 1, memoryMiB: 256, settings: {} };
  const mine = { lab: 'mine', labels: buildLabLabels(request, { role: 'mgmt' }) };
  await engine.networks.create(
    { ...mine, name: 'mine-mgmt', role: 'mgmt', subnet: '172.28.0.0/24', internal: false },
    signal,
  );
  engine.imageTags.add('i');
  const limits = { memoryMiB: 256, pids: 100, needs: [], environment: {}, networks: [] };
  const labels = buildLabLabels(request, { role: 'node', node: 'node-1' });
  await engine.nodes.create({ ...mine, ...limits, labels, name: 'mine-node-1', node: 'node-1', image: 'i' }, signal);
  before = await everything();
  const detected = { health: ready, engine, close: () => Promise.resolve() };
  workbench = createWorkbench({ engineWatch: new EngineWatch(() => Promise.resolve(detected)) });
  const [near, far] = createMemoryTransports();
  serveClient(far, workbench.handlers);
  client = new RpcClient(near);
  await client.call('engine.look', {});
});

afterAll(async () => {
  client.close();
  await workbench.close();
});

const nested = (depth: number): unknown => JSON.parse('{"a":'.repeat(depth) + '1' + '}'.repeat(depth));
const deploy = (input: object) => ['lab.deploy', { recipe: 'ovn-raft', ...input }] as const;
const act = (input: object) => ['node.act', { lab: 'mine', node: 'node-1', action: 'stop', ...input }] as const;
const open = (input: object) =>
  ['terminal.open', { lab: 'mine', node: 'node-1', key: 'k', cols: 80, rows: 24, ...input }] as const;

type Case<C> = readonly [what: string, call: C, code: string, field: string | undefined];

/** Input that is refused for every recipe. */
const everywhere: readonly Case<object>[] = [
  ['a name with a space', { name: 'my lab' }, 'input/invalid', 'name'],
  ['a name with quotes', { name: `a"b'c` }, 'input/invalid', 'name'],
  ['a name with ;', { name: 'a;reboot' }, 'input/invalid', 'name'],
  ['a name with $(…)', { name: '$(reboot)' }, 'input/invalid', 'name'],
  ['a name in unicode', { name: 'läb-🦆' }, 'input/invalid', 'name'],
  ['a name turned right to left', { name: 'a\u202eb' }, 'input/invalid', 'name'],
  ['a name of 300 characters', { name: 'a'.repeat(300) }, 'input/invalid', 'name'],
  ['a name that is a list', { name: ['a'] }, 'input/invalid', 'name'],
  ['0 nodes', { nodes: 0 }, 'input/invalid', 'nodes'],
  ['-1 nodes', { nodes: -1 }, 'input/invalid', 'nodes'],
  ['1.5 nodes', { nodes: 1.5 }, 'input/invalid', 'nodes'],
  ['1e9 nodes', { nodes: 1e9 }, 'input/invalid', 'nodes'],
  ['NaN nodes (null on the wire)', { nodes: Number.NaN }, 'input/invalid', 'nodes'],
  ['nodes in words', { nodes: 'three' }, 'input/invalid', 'nodes'],
  ['nodes with a unit', { nodes: '3s' }, 'input/invalid', 'nodes'],
  ['nested nodes', { nodes: nested(50) }, 'input/invalid', 'nodes'],
  ['memory of 1 TiB', { memoryMiB: 1_048_576 }, 'input/invalid', 'memoryMiB'],
  ['a further key', { privileged: true }, 'input/invalid', 'privileged'],
  ['an unknown setting', { settings: { colour: 'red' } }, 'input/unknown', 'settings.colour'],
  ['a setting of the prototype', { settings: { toString: 'x' } }, 'input/unknown', 'settings.toString'],
  ['a setting named constructor', { settings: { constructor: 'x' } }, 'input/unknown', 'settings.constructor'],
  ['a setting named prototype', { settings: { prototype: 'x' } }, 'input/unknown', 'settings.prototype'],
  [
    'a setting named __proto__',
    { settings: JSON.parse('{"__proto__":"x"}') as object },
    'input/unknown',
    'settings.__proto__',
  ],
  ['a further key of the prototype', { constructor: 'x' }, 'input/invalid', 'constructor'],
];

const bad: readonly Case<readonly [CallName, unknown]>[] = [
  ['the name of an existing lab', deploy({ name: 'mine' }), 'input/taken', 'name'],
  ['an unknown recipe', deploy({ recipe: 'kubernetes' }), 'input/unknown', 'recipe'],
  ['a recipe that is a path', deploy({ recipe: '../../etc' }), 'input/unknown', 'recipe'],
  ['a recipe that is a number', deploy({ recipe: 7 }), 'input/invalid', 'recipe'],
  ['no recipe', ['lab.deploy', { name: 'a' }], 'input/invalid', 'recipe'],
  ['a nested setting', deploy({ settings: { demo: nested(50) } }), 'input/invalid', 'settings.demo'],
  ['settings that are a text', deploy({ settings: 'demo' }), 'input/invalid', 'settings'],
  ['a list for an input', ['lab.deploy', [{ recipe: 'ovn-raft' }]], 'input/invalid', 'recipe'],
  ['a check of a bad name', ['lab.check', { recipe: 'ovn-raft', name: 'A' }], 'input/invalid', 'name'],
  ['a file that is a number', ['file.check', { content: 1, fileName: 'a.yaml' }], 'input/invalid', 'content'],
  ['an empty file', ['file.check', { content: '', fileName: 'a.yaml' }], 'input/invalid', undefined],
  ['an inspection of an unknown lab', ['lab.inspect', { lab: 'other' }], 'input/unknown', 'lab'],
  ['destruction of an unknown lab', ['lab.destroy', { lab: 'mine; reboot' }], 'input/unknown', 'lab'],
  ['destruction of a lab with an unknown field', ['lab.destroy', { lab: 'mine', all: true }], 'input/invalid', 'all'],
  ['the finish of an unknown lab', ['lab.finish', { lab: '' }], 'input/unknown', 'lab'],
  ['a new member for an unknown lab', ['member.add', { lab: 'other' }], 'input/unknown', 'lab'],
  ['removal of an unknown node', ['member.remove', { lab: 'mine', node: 'node-7' }], 'input/unknown', 'node'],
  [
    'a removal whose force is a word',
    ['member.remove', { lab: 'mine', node: 'node-1', force: 'yes' }],
    'input/invalid',
    'force',
  ],
  ['an action of an unknown lab', ['lab.action', { lab: 'other', action: 'max-voters' }], 'input/unknown', 'lab'],
  ['an unknown action', ['lab.action', { lab: 'mine', action: '__proto__' }], 'input/unknown', 'flow'],
  ['an action that is a list', ['lab.action', { lab: 'mine', action: ['a'] }], 'input/invalid', 'action'],
  ['an unknown action to follow', deploy({ then: [{ do: 'constructor' }] }), 'input/unknown', 'then.0.do'],
  ['an action to follow that is a text', deploy({ then: ['evacuate'] }), 'input/invalid', 'then.0'],
  ['actions to follow that are a text', deploy({ then: 'evacuate' }), 'input/invalid', 'then'],
  ['a thousand actions to follow', deploy({ then: Array(1000).fill({ do: 'a' }) }), 'input/invalid', 'then'],
  [
    'an action on a node that the lab will not have',
    deploy({ recipe: 'lxd', then: [{ do: 'evacuate', on: '$(reboot)' }] }),
    'input/unknown',
    'then.0.on',
  ],
  [
    'a setting of an action named toString',
    deploy({ recipe: 'lxd', then: [{ do: 'max-voters', with: { toString: 'x' } }] }),
    'input/unknown',
    'then.0.with.toString',
  ],
  ['an unknown action', act({ action: 'explode' }), 'input/invalid', 'action'],
  ['an action on an unknown node', act({ node: 'node-7' }), 'input/unknown', 'node'],
  ['an action on an unknown lab', act({ lab: 'other' }), 'input/unknown', 'lab'],
  ['a kill of a whole lab', ['lab.act', { lab: 'mine', action: 'kill' }], 'input/invalid', 'action'],
  ['a terminal of 1e9 columns', open({ cols: 1e9 }), 'input/invalid', 'cols'],
  ['a terminal on an unknown node', open({ node: '$(reboot)' }), 'input/unknown', 'node'],
  ['a script of an unknown recipe', ['lab.script', { recipe: 'other' }], 'input/unknown', 'recipe'],
  ['an unknown run', ['run.cancel', { runId: 'run-0' }], 'input/unknown', 'runId'],
  [
    'a command before the first',
    ['run.reveal', { runId: 'run-0', step: 'a', command: -1 }],
    'input/invalid',
    'command',
  ],
  ['settings of LXD that are a text', deploy({ recipe: 'lxd', settings: 'form' }), 'input/invalid', 'settings'],
  [
    'a nested preseed',
    deploy({ recipe: 'lxd', settings: { joinPreseed: nested(50) } }),
    'input/invalid',
    'settings.joinPreseed',
  ],
  [
    'a preseed that is not YAML',
    deploy({ recipe: 'incus', settings: { bootstrapPreseed: '{{{' } }),
    'input/invalid',
    'settings.bootstrapPreseed',
  ],
  [
    'a preseed beyond its length',
    deploy({ recipe: 'lxd', settings: { bootstrapPreseed: '#'.repeat(20_001) } }),
    'input/invalid',
    'settings.bootstrapPreseed',
  ],
];

/** A deploy with one setting or one action. In these recipes such texts become arguments of commands. */
const set = (recipe: string, key: string, value: unknown) => deploy({ recipe, settings: { [key]: value } });
const follow = (recipe: string, action: string, on: string | undefined, settings: object) =>
  deploy({ recipe, then: [{ do: action, ...(on === undefined ? {} : { on }), with: settings }] });

const ofRecipes: readonly Case<readonly [CallName, unknown]>[] = [
  ['one node for Pacemaker', deploy({ recipe: 'ovn-pacemaker', nodes: 1 }), 'input/invalid', 'nodes'],
  ...['/bin/sh -c reboot', '/bin/$(reboot)', '/bin/sh;reboot', 'ovn-ctl', '/a\nb', '', `/${'a'.repeat(200)}`].map(
    (path): Case<readonly [CallName, unknown]> => [
      `the script ${JSON.stringify(path.slice(0, 20))} of Pacemaker's agent`,
      set('ovn-pacemaker', 'ovn_ctl', path),
      'input/invalid',
      'settings.ovn_ctl',
    ],
  ),
  ['an address outside of its network', set('ovn-pacemaker', 'master_ip', 256), 'input/invalid', 'settings.master_ip'],
  [
    "a node's own address as the virtual one",
    set('ovn-pacemaker', 'master_ip', 11),
    'input/invalid',
    'settings.master_ip',
  ],
  ['an address in words', set('ovn-pacemaker', 'master_ip', '1.2.3.4'), 'input/invalid', 'settings.master_ip'],
  ['a privileged port', set('ovn-pacemaker', 'nb_master_port', 80), 'input/invalid', 'settings.nb_master_port'],
  ['a port taken twice', set('ovn-pacemaker', 'sb_master_port', 6641), 'input/invalid', 'settings.sb_master_port'],
  ['a token timeout of 0', set('ovn-pacemaker', 'token', 0), 'input/invalid', 'settings.token'],
  [
    'two monitors with the same interval',
    set('ovn-pacemaker', 'monitorInterval', 15),
    'input/invalid',
    'settings.monitorPromoted',
  ],
  ['an unknown policy', set('ovn-pacemaker', 'noQuorumPolicy', 'suicide'), 'input/invalid', 'settings.noQuorumPolicy'],
  ['standby of an unknown node', follow('ovn-pacemaker', 'standby', 'node-9', {}), 'input/unknown', 'then.0.on'],
  [
    'a move that is a word',
    follow('ovn-pacemaker', 'move', 'node-2', { keep: 'x' }),
    'input/invalid',
    'then.0.with.keep',
  ],
  ['a promotion of $(…)', follow('ovn-active-backup', 'promote', '$(reboot)', {}), 'input/unknown', 'then.0.on'],
  [
    'a promotion of an unknown database',
    follow('ovn-active-backup', 'promote', 'node-2', { database: 'nb; reboot' }),
    'input/invalid',
    'then.0.with.database',
  ],
  [
    'table names with a command in them',
    follow('ovn-active-backup', 'exclude', 'node-2', { tables: 'OVN_Northbound:ACL;reboot' }),
    'input/invalid',
    'then.0.with.tables',
  ],
  [
    'a source that is a command',
    follow('ovn-active-backup', 'repoint', 'node-2', { source: '$(reboot)' }),
    'input/unknown',
    'then.0.with.source',
  ],
];

async function isRefused([name, input]: readonly [CallName, unknown], code: string, field: string | undefined) {
  // Quorate's own pages cannot send this.
  await expect(client.call(name, input as CallInput<CallName>)).rejects.toMatchObject({ code, field });
  expect(await everything()).toEqual(before);
}

it.each([...bad, ...ofRecipes])('refuses %s, names the field and changes nothing', (_what, call, code, field) =>
  isRefused(call, code, field),
);

describe.each([...recipes.keys()])('a deploy of %s', (recipe) => {
  it.each(everywhere)('is refused with %s, names the field and changes nothing', (_what, input, code, field) =>
    isRefused(deploy({ recipe, ...input }), code, field),
  );
});
