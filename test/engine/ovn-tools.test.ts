import { afterEach, expect, test } from 'vitest';
import { Networks, recipes } from '../../electron/products/index.ts';
import type { LabRequest } from '../../shared/model/request.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';

let lab: OpenLab | null = null;

afterEach(async () => {
  await lab?.close();
  lab = null;
});

/** Deploys a lab. @returns what a command line prints on a node; it must succeed */
async function deploy(recipe: string, nodes: number, settings: LabRequest['settings'] = {}) {
  const name = `tools-${recipe}-${process.pid}`;
  const open = (lab = await openLab(name, recipes.get(recipe)?.image ?? ''));
  await open.done(open.runs.deploy({ recipe, name, nodes, settings }));
  return async (node: string, line: string) => {
    const { exitCode, stdout, stderr } = await open.exec(node, 'bash', '-o', 'pipefail', '-c', line);
    expect(exitCode, `${line}: ${stderr}`).toBe(0);
    return stdout;
  };
}

type Shell = Awaited<ReturnType<typeof deploy>>;

const trace = `ovn-trace --minimal ls0 'inport == "vm1" && eth.src == 02:00:00:00:00:01 && eth.dst == 02:00:00:00:00:02'`;
const detrace = 'ovs-appctl ofproto/trace br-int in_port=vm2,dl_src=02:00:00:00:00:02 | ovn-detrace';
const northd = /^Status: (active|standby)/;

async function expectChassisTools(sh: Shell, node: string): Promise<void> {
  expect(await sh(node, 'ovs-appctl dpif/show')).toContain('br-int');
  expect(await sh(node, 'ovs-appctl -t ovsdb-server ovsdb-server/list-dbs')).toContain('Open_vSwitch');
  expect(await sh(node, 'ovn-appctl -t ovn-controller connection-status')).toBe('connected\n');
  expect(await sh(node, trace)).toContain('output("vm2")');
  expect(await sh(node, `ovn-nbctl -f json --columns=name list Logical_Switch | jq -r '.data[][]'`)).toMatch(/^ls0$/m);
}

/** Each image has its own version of OVN, or its own sockets. */
async function expectTraces(sh: Shell): Promise<void> {
  const open = lab ?? expect.fail('no lab');
  await open.done(
    open.runs.startAction(open.name, { action: 'add-workload', node: 'node-2', settings: { switch: 'ls0' } }),
  );
  await sh('node-1', "ovn-nbctl --wait=hv --name=no-ssh acl-add ls0 to-lport 1000 'tcp.dst == 22' drop");
  const networks = new Networks({ ...open, recipes });
  const to = async (port: number) => {
    const asked = { from: 'vm1', to: 'ls0-1', protocol: 'tcp', port, send: true } as const;
    const { hops, sent } = await networks.trace(open.name, asked, new AbortController().signal);
    return [hops[1]?.text, sent?.arrived, sent?.agrees];
  };
  expect(await Promise.all([to(80), to(22)])).toEqual([
    ['Forwards to ls0-1', true, true],
    ['ACL no-ssh drops the packet', false, true],
  ]);
}

test('the tools work in ovn-raft, also with TLS on a node without a database server', async () => {
  const sh = await deploy('ovn-raft', 3, { transport: 'ssl' });
  await expectChassisTools(sh, 'node-2');
  expect(await sh('node-2', detrace)).toContain('Port Binding: logical_port "vm2"');
  expect(await sh('node-1', 'ovn-appctl -t ovn-northd status')).toMatch(northd);
  await expectTraces(sh);
  await sh('node-3', 'sv -w 10 down ovn-sb');
  expect(await sh('node-3', trace)).toContain('output("vm2")');
});

test('the tools work in microovn, which says that it has no ovn-detrace', async () => {
  const sh = await deploy('microovn', 2, { electionTimer: 1000, example: true });
  await expectChassisTools(sh, 'node-2');
  expect(await sh('node-1', 'ovn-appctl -t ovn-northd status')).toMatch(northd);
  expect(await sh('node-1', '! ovn-detrace 2>&1')).toContain('not part of MicroOVN');
  await expectTraces(sh);
});

test('the tools work in ovn-pacemaker', { timeout: 240_000 }, async () => {
  const sh = await deploy('ovn-pacemaker', 2);
  await expectChassisTools(sh, 'node-2');
  expect(await sh('node-2', detrace)).toContain('Port Binding: logical_port "vm2"');
  expect(await sh('node-2', 'ovn-appctl -t ovn-northd status')).toMatch(northd);
  await expectTraces(sh);
});

test('the tools work in ovn-active-backup, which has no chassis', async () => {
  const sh = await deploy('ovn-active-backup', 2);
  expect(await sh('node-1', 'ovn-appctl -t ovn-northd status')).toMatch(northd);
  await sh('node-1', 'ovn-nbctl --timeout=20 --wait=sb --may-exist ls-add ls0 -- --may-exist lsp-add ls0 vm1');
  for (const node of ['node-1', 'node-2']) {
    await sh(node, 'ovn-sbctl --timeout=20 wait-until Port_Binding vm1');
    expect(await sh(node, `ovn-trace ls0 'inport == "vm1"'`)).toContain('ingress(dp="ls0", inport="vm1")');
  }
  expect(await sh('node-2', 'jq -n 1+1')).toBe('2\n');
});
