import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseCib } from './cib.ts';
import { parseCfgtool, parseCorosyncNodes, parseQuorumtool } from './corosync.ts';
import { parseCrmMon } from './crm-mon.ts';
import { parseNodeClusterView, splitClusterStateReport, getReportPartText } from './node-cluster-view.ts';
import { parsePlacementScores, parseScoreValue } from './scores.ts';

const recorded = (name: string) =>
  readFileSync(new URL(`../../../../../test/fixtures/ha/${name}`, import.meta.url), 'utf8');

describe('corosync.conf', () => {
  it('lists the nodes of the cluster even if nothing runs', () => {
    const text = recorded('corosync.conf');
    const configured = ['1', '2', '3'].map((id) => ({ id, name: `p${id}` }));
    expect(parseCorosyncNodes(text)).toEqual(configured);
    const report = (code: number, output: string) =>
      `=== corosync-conf\n${output}=== end ${code}\n=== crm_mon\ncrm_mon: Connection to cluster failed\n=== end 102\n`;
    expect(parseNodeClusterView(report(0, text))).toMatchObject({
      configuredNodes: configured,
      corosync: null,
      pacemaker: null,
    });
    expect(parseNodeClusterView(report(1, 'cat: /etc/corosync/corosync.conf: No such file\n')).configuredNodes).toEqual(
      [],
    );
  });
});

it('distinguishes a daemon that does not run from one that runs but does not respond', () => {
  const daemonsOf = (...parts: readonly string[]) => {
    const { stoppedDaemons, unresponsiveDaemons } = parseNodeClusterView(parts.join(''));
    return { stoppedDaemons, unresponsiveDaemons };
  };
  const part = (name: string, code: number, text = '') => `=== ${name}\n${text}=== end ${code}\n`;
  const membership = part('corosync-quorumtool', 0, recorded('quorumtool.txt'));
  const refused = 'crm_mon: Connection to cluster failed: Connection refused\n';
  expect(daemonsOf()).toEqual({ stoppedDaemons: ['corosync', 'pacemaker'], unresponsiveDaemons: [] });
  expect(daemonsOf(membership)).toEqual({ stoppedDaemons: ['pacemaker'], unresponsiveDaemons: [] });
  expect(daemonsOf(membership, part('crm_mon', 0, recorded('crm-mon.xml')))).toEqual({
    stoppedDaemons: [],
    unresponsiveDaemons: [],
  });
  expect(daemonsOf(membership, part('crm_mon', 124))).toEqual({
    stoppedDaemons: [],
    unresponsiveDaemons: ['pacemaker'],
  });
  expect(daemonsOf(membership, part('crm_mon', 102, refused))).toEqual({
    stoppedDaemons: [],
    unresponsiveDaemons: ['pacemaker'],
  });
  expect(daemonsOf(part('corosync-quorumtool', 137))).toEqual({
    stoppedDaemons: ['pacemaker'],
    unresponsiveDaemons: ['corosync'],
  });
  // Older node images also ask daemons that do not run.
  const stopped = part('corosync-quorumtool', 1, 'Cannot initialize QUORUM service\n');
  expect(daemonsOf(stopped, part('crm_mon', 102, refused))).toEqual({ stoppedDaemons: [], unresponsiveDaemons: [] });
});

it('lists services that were never started on a node', () => {
  const unstarted = (text: string) => parseNodeClusterView(`=== down\n${text}=== end 0\n`).unstartedServices;
  expect(unstarted('/etc/service/ovn-controller/down\n/etc/service/ovn-northd/down\n')).toEqual([
    'ovn-controller',
    'ovn-northd',
  ]);
  expect(
    parseNodeClusterView("=== down\nls: cannot access '/etc/service/*/down'\n=== end 2\n").unstartedServices,
  ).toEqual([]);
});

describe('crm_mon', () => {
  it('has the DC, the nodes and where each instance runs', () => {
    const { dc, hasQuorum, noQuorumPolicy, nodes, instances, failedActions } = parseCrmMon(recorded('crm-mon.xml'));
    expect({ dc, quorate: hasQuorum, noQuorumPolicy, failures: failedActions }).toEqual({
      dc: 'p2',
      quorate: true,
      noQuorumPolicy: 'stop',
      failures: [],
    });
    expect(nodes.map(({ name, id, status, isDc, attributes }) => [name, id, status, isDc, attributes])).toEqual([
      ['p1', '1', 'online', false, { 'master-ovndb_servers': '10' }],
      ['p2', '2', 'online', true, { 'master-ovndb_servers': '5' }],
      ['p3', '3', 'online', false, { 'master-ovndb_servers': '5' }],
    ]);
    expect(instances.map(({ id, clone, role, nodes: on }) => [id, clone, role, ...on])).toEqual([
      ['ovndb_servers', 'ovndb_servers-master', 'Promoted', 'p1'],
      ['ovndb_servers', 'ovndb_servers-master', 'Unpromoted', 'p2'],
      ['ovndb_servers', 'ovndb_servers-master', 'Unpromoted', 'p3'],
      ['VirtualIP', null, 'Started', 'p1'],
    ]);
  });

  it('has failures and fail counts', () => {
    const { failedActions, failureHistories } = parseCrmMon(recorded('crm-mon-failed.xml'));
    expect(failedActions).toMatchObject([
      {
        node: 'node-2',
        actionName: 'demote',
        result: 'not running',
        operationKey: 'ovndb_servers_demote_0',
        reason: '',
      },
    ]);
    expect(failureHistories.filter(({ failCount }) => failCount > 0)).toEqual([
      {
        node: 'node-2',
        resource: 'ovndb_servers',
        failCount: 2,
        hasReachedThreshold: false,
        lastFailure: 'Sat Nov 21 20:27:35 2026',
      },
    ]);
  });

  it('is read with the same node status as in its text output, and with stopped instances', () => {
    const { nodes, instances } = parseCrmMon(recorded('crm-mon-standby.xml'));
    expect(nodes.map(({ status }) => status)).toEqual(['standby', 'online', 'online']);
    expect(instances.filter(({ role }) => role === 'Stopped')).toMatchObject([{ id: 'ovndb_servers', nodes: [] }]);
  });

  it('shows a standby node with active resources, and a resource that failed too often', () => {
    const standby = recorded('crm-mon-standby.xml').replace('resources_running="0"', 'resources_running="1"');
    expect(parseCrmMon(standby).nodes[0]?.status).toBe('standby (with active resources)');
    const failed = (count: string, threshold: string) => {
      const text = recorded('crm-mon-failed.xml')
        .replace('fail-count="2"', `fail-count="${count}"`)
        .replace(/(migration-threshold=)"1000000"( fail-count)/, `$1"${threshold}"$2`);
      const [first] = parseCrmMon(text).failureHistories.filter(({ failCount }) => failCount > 0);
      return [first?.failCount, first?.hasReachedThreshold];
    };
    expect(failed('2', '1000000')).toEqual([2, false]);
    expect(failed('1000000', '1000000')).toEqual([1_000_000, true]);
    expect(failed('INFINITY', 'INFINITY')).toEqual([1_000_000, true]);
    expect(failed('3', '3')).toEqual([3, true]);
  });

  it('is rejected if the text is something else', () => {
    expect(() => parseCrmMon('crm_mon: Connection to cluster failed: Connection refused')).toThrow('cannot be read');
    expect(() => parseCrmMon('<cib/>')).toThrow('cannot be read');
    expect(() => parseCrmMon(recorded('crm-mon.xml').slice(0, 3000))).toThrow('cannot be read');
  });
});

describe('Corosync', () => {
  it('reads membership and votes', () => {
    expect(parseQuorumtool(recorded('quorumtool.txt'))).toEqual({
      nodeId: '1',
      ringId: '1.9',
      isQuorate: true,
      expectedVotes: 3,
      totalVotes: 3,
      quorumVotes: 2,
      flags: ['Quorate'],
      isActivityBlocked: false,
      members: [
        { id: '1', votes: 1, name: 'p1', local: true },
        { id: '2', votes: 1, name: 'p2', local: false },
        { id: '3', votes: 1, name: 'p3', local: false },
      ],
    });
  });

  it('reads the links', () => {
    expect(parseCfgtool(recorded('cfgtool.txt'))).toEqual({
      transport: 'knet',
      links: [
        {
          id: '0',
          address: '10.233.0.21',
          nodes: [
            { id: '1', state: 'localhost' },
            { id: '2', state: 'connected' },
            { id: '3', state: 'connected' },
          ],
        },
      ],
    });
  });

  it('is rejected if Corosync is stopped', () => {
    expect(() => parseQuorumtool('Cannot initialize QUORUM service\n')).toThrow('cannot be read');
    expect(() => parseCfgtool('Could not initialize corosync configuration API error 2\n')).toThrow('cannot be read');
  });
});

describe('the configuration', () => {
  it('has constraints as pcs describes them, and where notify is set', () => {
    const { properties, resources, constraints } = parseCib(recorded('cib.xml'));
    expect(properties).toMatchObject({ 'stonith-enabled': 'false', 'no-quorum-policy': 'stop', 'cluster-name': 'h3' });
    expect(resources).toMatchObject([
      { id: 'ovndb_servers', clone: 'ovndb_servers-master', agent: 'ovn:ovndb-servers', notify: 'clone' },
      { id: 'VirtualIP', clone: null, agent: 'heartbeat:IPaddr2', parameters: { ip: '10.233.0.100' }, notify: 'none' },
    ]);
    expect(constraints.map(({ text }) => text)).toEqual([
      'promote ovndb_servers-master then start VirtualIP',
      'VirtualIP with Promoted ovndb_servers-master (score INFINITY)',
    ]);
  });

  it('is read as Pacemaker reads it: all words for true, and an order without then-action', () => {
    const notify = (value: string) =>
      parseCib(recorded('cib.xml').replace(/(name="notify" value=)"true"/, `$1"${value}"`)).resources[0]?.notify;
    expect(['yes', 'ON', '1', 'y', 'True'].map(notify)).toEqual(Array(5).fill('clone'));
    expect(['no', '0', 'maybe'].map(notify)).toEqual(Array(3).fill('none'));
    const order = (change: (text: string) => string) => parseCib(change(recorded('cib.xml'))).constraints[0]?.text;
    expect(order((text) => text.replace(/ then-action="[a-z]+"/, ''))).toBe(
      'promote ovndb_servers-master then promote VirtualIP',
    );
  });

  it('has constraints of earlier moves, and notify where it has no effect', () => {
    const moved = recorded('cib-moved.xml');
    expect(parseCib(moved).constraints.filter(({ isLeftByMove }) => isLeftByMove)).toMatchObject([
      { text: 'Promoted ovndb_servers-master prefers node-1 (score INFINITY)', resources: ['ovndb_servers-master'] },
    ]);
    const silent = recorded('cib.xml')
      .replace(/<nvpair id="ovndb_servers-master-meta_attributes-notify".*\n/, '')
      .replace(
        '<operations>',
        '<meta_attributes id="m"><nvpair id="n" name="notify" value="true"/></meta_attributes><operations>',
      );
    expect(parseCib(silent).resources[0]?.notify).toBe('primitive');
  });
});

it('reads the scores that decide where resources run', () => {
  const { promotion, allocation } = parsePlacementScores(recorded('crm-simulate-moved.xml'));
  expect(promotion).toEqual([
    { resource: 'ovndb_servers', node: 'node-1', score: 'INFINITY' },
    { resource: 'ovndb_servers', node: 'node-2', score: '5' },
    { resource: 'ovndb_servers', node: 'node-3', score: '5' },
  ]);
  expect(allocation).toEqual([
    { resource: 'VirtualIP', node: 'node-1', score: '11' },
    { resource: 'VirtualIP', node: 'node-2', score: '-INFINITY' },
    { resource: 'VirtualIP', node: 'node-3', score: '-INFINITY' },
  ]);
  expect(parsePlacementScores(recorded('crm-simulate-standby.xml')).promotion.map(({ node }) => node)).toEqual([
    'node-2',
    'node-3',
  ]);
  expect(['10', '-INFINITY', 'INFINITY', '-5'].map(parseScoreValue)).toEqual([10, -Infinity, Infinity, -5]);
});

it('splits a report into its parts, without one that is incomplete', () => {
  const parts = splitClusterStateReport('=== a\nx\ny\n=== end 0\n=== b_c\n=== end 102\n=== crm_mon\n<pacem');
  expect([...parts]).toEqual([
    ['a', { text: 'x\ny\n', exitCode: 0 }],
    ['b_c', { text: '', exitCode: 102 }],
  ]);
  expect([getReportPartText(parts, 'a'), getReportPartText(parts, 'b_c'), getReportPartText(parts, 'crm_mon')]).toEqual(
    ['x\ny\n', null, null],
  );
  // The last line of the output has no line break.
  expect(getReportPartText(splitClusterStateReport('=== a\nx=== end 0\n'), 'a')).toBe('x');
});
