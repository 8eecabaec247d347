import { describe, expect, it } from 'vitest';
import type { Step } from '../../../core/steps/step.ts';
import { buildCorosyncView } from './observe/membership.ts';
import { ovnPacemaker } from './ovn-pacemaker.ts';
import {
  planSamplePacemakerDeploy,
  buildPacemakerPlanInput,
  listPacemakerCommands,
  pacemakerNodeNames,
  listPcsCommands,
  buildPacemakerRequest,
  ovnDatabasesResource,
  runningPacemakerListing,
  buildViewWithPacemakerNodes,
  listClusterStartNodes,
  buildPacemakerView,
} from '../../../../test/fakes/products/pacemaker-plans.ts';
import { listDialledPaths } from '../../../../test/fakes/trials/dialled.ts';

describe('the deploy of a new lab', () => {
  it('uses the commands from the documentation of pcs and OVN, in the syntax of pcs 0.11', () => {
    expect(listPcsCommands(planSamplePacemakerDeploy(buildPacemakerRequest()))).toEqual([
      'node-1: pcs pcsd accept_token /var/lib/pcsd/token',
      'node-1: pcs host auth node-1 addr=172.28.0.11 node-2 addr=172.28.0.12 node-3 addr=172.28.0.13 --token /var/lib/pcsd/token',
      'node-1: pcs cluster setup a node-1 node-2 node-3 totem token=1000 --corosync_conf /etc/corosync/corosync.conf',
      'node-1: pcs -f /root/cluster.xml resource create ovndb_servers ocf:ovn:ovndb-servers master_ip=172.28.0.100 ovn_ctl=/usr/share/ovn/scripts/ovn-ctl op start timeout=90s op stop timeout=60s op monitor interval=10s op monitor role=Promoted interval=15s promotable ovndb_servers-master notify=true',
      'node-1: pcs -f /root/cluster.xml resource create VirtualIP ocf:heartbeat:IPaddr2 ip=172.28.0.100 op start timeout=90s op stop timeout=60s op monitor interval=30s',
      'node-1: pcs -f /root/cluster.xml constraint order promote ovndb_servers-master then VirtualIP',
      'node-1: pcs -f /root/cluster.xml constraint colocation add VirtualIP with Promoted ovndb_servers-master score=INFINITY',
      'node-1: pcs cluster cib-push /root/cluster.xml diff-against=/root/cluster-before.xml',
    ]);
  });

  it('copies the keys before the configuration, because a node with the configuration is a member', () => {
    const steps = planSamplePacemakerDeploy(buildPacemakerRequest());
    const copies = steps.flatMap((step) => (step.kind === 'copy' ? [[step.to.join(), ...step.paths]] : []));
    expect(copies).toEqual([
      ['node-2,node-3', ...['/etc/corosync/authkey', '/var/lib/pcsd/known-hosts', '/var/lib/pcsd/pcs_users.conf']],
      ['node-2,node-3', '/etc/corosync/corosync.conf'],
    ]);
    const ids = steps.map(({ id }) => id);
    expect(ids.indexOf('copy-keys')).toBeLessThan(ids.indexOf('setup'));
  });

  it('passes the password of a new node on stdin, so that no process list shows it', () => {
    const present = { resources: runningPacemakerListing, view: buildPacemakerView(pacemakerNodeNames) };
    const [auth] = ovnPacemaker
      .planAddMember({ ...buildPacemakerPlanInput(present), node: 'node-4' })
      .flatMap((step) => (step.kind === 'commands' && step.id === 'auth:node-4' ? step.chains.flat() : []));
    expect(auth?.words.every((word) => typeof word === 'string')).toBe(true);
    expect(auth?.stdin).toEqual([{ captured: 'hacluster' }]);
  });

  it('waits in the exported script until both databases accept connections', () => {
    const waits = planSamplePacemakerDeploy(buildPacemakerRequest({ master_ip: 77, nb_master_port: 16641 })).find(
      ({ id }) => id === 'promoted',
    );
    const script = waits?.kind === 'wait' ? waits.exportedCommands : [];
    expect(script.map(({ node, words }) => `${node}: ${words.join(' ')}`)).toEqual([
      'node-1: crm_resource --wait --timeout=180',
      'node-1: ovsdb-client --timeout=60 wait tcp:172.28.0.77:16641 OVN_Northbound connected',
      'node-1: ovsdb-client --timeout=60 wait tcp:172.28.0.77:6642 OVN_Southbound connected',
    ]);
  });

  it('explains the differences to the older documentation in the notes of the steps', () => {
    const note = (id: string) =>
      planSamplePacemakerDeploy(buildPacemakerRequest()).find((step) => step.id === id)?.note ?? '';
    expect(note('resource')).toContain('role=Master');
    expect(note('resource')).toContain('pcs resource master ovndb_servers-master ovndb_servers meta notify="true"');
    expect(note('colocation')).toContain('with master');
    expect(note('setup')).toBe('');
    expect(planSamplePacemakerDeploy(buildPacemakerRequest({}, 2)).find(({ id }) => id === 'setup')?.note).toContain(
      'two_node',
    );
  });

  it('passes the settings to the agent, and the virtual IP address to the clients', () => {
    const asked = {
      master_ip: 77,
      nb_master_port: 16641,
      sb_master_port: 16642,
      manage_northd: true,
      inactive_probe_interval: 9000,
    };
    const all = listPacemakerCommands(
      planSamplePacemakerDeploy(buildPacemakerRequest({ ...asked, monitorPromoted: 3, noQuorumPolicy: 'ignore' })),
    );
    const has = (...words: readonly string[]) => all.some((line) => words.every((word) => line.includes(word)));
    expect(
      has('ovndb-servers master_ip=172.28.0.77', 'nb_master_port=16641', 'sb_master_port=16642', 'manage_northd=yes'),
    ).toBe(true);
    expect(has('inactive_probe_interval=9000', 'role=Promoted interval=3s')).toBe(true);
    expect(has('--name no-quorum-policy --update ignore')).toBe(true);
    expect(has('--name load-threshold --update 0%')).toBe(true);
    expect(has('node-3: ovs-vsctl', 'ovn-remote="tcp:172.28.0.77:16642"', 'ovn-nb="tcp:172.28.0.77:16641"')).toBe(true);
    expect(all.filter((line) => line.includes('sv up')).every((line) => line.endsWith('sv up ovn-controller'))).toBe(
      true,
    );
  });

  it('uses TLS for each database separately, with certificates for the agent and all clients', () => {
    const all = listPacemakerCommands(planSamplePacemakerDeploy(buildPacemakerRequest({ nb_master_protocol: 'ssl' })));
    const create = all.find((line) => line.includes('resource create ovndb_servers')) ?? '';
    expect(create).toContain(
      'nb_master_protocol=ssl ovn_nb_db_privkey=/etc/ovn/ovndb-privkey.pem ovn_nb_db_cert=/etc/ovn/ovndb-cert.pem ovn_nb_db_cacert=/etc/ovn/cacert.pem op',
    );
    expect(all.filter((line) => line.includes('ovs-pki')).map((line) => line.split(': ')[0])).toEqual(
      Array(4).fill('node-1'),
    );
    expect(all).toContain('node-3: ln -sfn /etc/ovn/node-3-privkey.pem /etc/ovn/ovndb-privkey.pem');
    expect(all.find((line) => line.startsWith('node-2: ovs-vsctl'))).toMatch(
      /ovn-remote="tcp:172.28.0.100:6642".* .*ovn-nb="ssl:172.28.0.100:6641"/,
    );
    const other = listPacemakerCommands(
      planSamplePacemakerDeploy(buildPacemakerRequest({ sb_master_protocol: 'ssl' })),
    ).join('\n');
    expect(other).toContain('sb_master_protocol=ssl ovn_sb_db_privkey=');
    expect(other).toContain('ovn-remote="ssl:172.28.0.100:6642"');
    expect(listPacemakerCommands(planSamplePacemakerDeploy(buildPacemakerRequest())).join('\n')).not.toMatch(
      /ssl|certificate|\.pem/,
    );
  });

  it('waits and writes with a certificate if the Northbound uses TLS', () => {
    const asked = buildPacemakerRequest({ nb_master_protocol: 'ssl' });
    const waits = planSamplePacemakerDeploy(asked).find(({ id }) => id === 'promoted');
    expect(waits?.kind === 'wait' && waits.exportedCommands?.[1]?.words.join(' ')).toBe(
      'ovsdb-client --private-key=/etc/ovn/node-1-privkey.pem --certificate=/etc/ovn/node-1-cert.pem --ca-cert=/etc/ovn/cacert.pem --timeout=60 wait ssl:172.28.0.100:6641 OVN_Northbound connected',
    );
    const from = { subnets: { mgmt: '172.28.0' }, replicaNodes: [], node: 'node-2' };
    expect(listDialledPaths(ovnPacemaker, { ...from, request: asked }).join()).toContain(
      ' /etc/ovn/node-2-privkey.pem ',
    );
    const plain = buildPacemakerRequest({ sb_master_protocol: 'ssl' });
    expect(listDialledPaths(ovnPacemaker, { ...from, request: plain })).toEqual(['peer:tcp:172.28.0.100:6641']);
  });

  it.each([
    [{}, 1, 'nodes', 'cannot fail over'],
    [{ ovn_ctl: 'rm -rf' }, 3, 'settings.ovn_ctl', 'not an absolute path'],
    [{ nb_master_port: 6642 }, 3, 'settings.sb_master_port', 'Both servers'],
    [{ monitorPromoted: 10 }, 3, 'settings.monitorPromoted', 'different intervals'],
  ])('refuses %o on %i nodes', (settings, nodes, field, why) => {
    expect(() => planSamplePacemakerDeploy(buildPacemakerRequest(settings, nodes))).toThrow(
      expect.objectContaining({ field, message: expect.stringContaining(why) as string }),
    );
  });
});

describe('the plan that finishes an incomplete lab', () => {
  it('keeps existing resources', () => {
    const plan = planSamplePacemakerDeploy(buildPacemakerRequest(), {
      resources: runningPacemakerListing,
      view: buildPacemakerView(pacemakerNodeNames),
    });
    expect(listPcsCommands(plan)).toEqual([
      'node-1: pcs -f /root/cluster.xml resource enable ovndb_servers',
      'node-1: pcs cluster cib-push /root/cluster.xml diff-against=/root/cluster-before.xml',
    ]);
    expect(listClusterStartNodes(plan)).toEqual(pacemakerNodeNames);
    expect(listPacemakerCommands(plan)).toContain("node-1: sh -c 'cibadmin --query >/root/cluster-before.xml'");
  });

  it('adds missing nodes and resources', () => {
    const plain = { ...ovnDatabasesResource, facts: [] };
    const plan = planSamplePacemakerDeploy(buildPacemakerRequest(), {
      resources: runningPacemakerListing,
      view: buildPacemakerView(['node-1', 'node-2'], [plain]),
    });
    const typed = listPcsCommands(plan);
    expect(listClusterStartNodes(plan)).toEqual(['node-1', 'node-2']);
    expect(typed).toContain('node-1: pcs cluster node add node-3 --start --enable');
    expect(typed.some((line) => line.includes('resource create ovndb_servers'))).toBe(false);
    expect(typed.some((line) => line.includes('resource promotable'))).toBe(true);
    expect(typed.some((line) => line.includes('resource create VirtualIP'))).toBe(true);
  });

  it('sets up the cluster again if no node has a configuration', () => {
    const typed = listPcsCommands(
      planSamplePacemakerDeploy(buildPacemakerRequest(), {
        resources: runningPacemakerListing,
        view: buildPacemakerView([]),
      }),
    );
    expect(typed[2]).toMatch(/^node-1: pcs cluster setup a node-1 node-2 node-3 .* --overwrite$/);
  });

  it('copies the configuration to members that do not have it', () => {
    const view = buildPacemakerView(pacemakerNodeNames);
    const databases = view.databases.map((one) => ({
      ...one,
      replicas: one.replicas.map((own) => (own.node === 'node-3' ? own : { ...own, servers: [] })),
    }));
    const half = { resources: runningPacemakerListing, view: { ...view, databases } };
    const copied = (steps: readonly Step[]) =>
      steps.flatMap((step) => (step.kind === 'copy' ? [`${step.from} > ${step.to.join()}: ${step.paths.join()}`] : []));
    const plan = planSamplePacemakerDeploy(buildPacemakerRequest(), half);
    expect(copied(plan)).toEqual(['node-3 > node-1,node-2: /etc/corosync/corosync.conf']);
    // They must also be enabled, to start with their containers.
    expect(listPacemakerCommands(plan)).toContain('node-1: systemctl enable corosync pacemaker');
    expect(listClusterStartNodes(plan)).toEqual(pacemakerNodeNames);
    const nodes = view.nodes.map((one) => ({ ...one, answers: { ...one.answers, answers: false } }));
    expect(
      copied(planSamplePacemakerDeploy(buildPacemakerRequest(), { ...half, view: { ...half.view, nodes } })),
    ).toEqual([]);
    const able = { ...half, view: { ...half.view, nodes: buildViewWithPacemakerNodes('node-3').nodes } };
    const added = ovnPacemaker.planAddMember({ ...buildPacemakerPlanInput(able), node: 'node-1' });
    expect(copied(added)).toEqual(['node-3 > node-1,node-2: /etc/corosync/corosync.conf']);
    expect(listClusterStartNodes(added)).toEqual(['node-1']);
  });

  it('starts a cluster that was stopped on every node, instead of setting it up again', () => {
    const configured = pacemakerNodeNames.map((_, index) => ({ id: `${index + 1}`, name: `node-${index + 1}` }));
    const stopped = {
      addresses: [],
      unstartedServices: [],
      configuredNodes: configured,
      corosync: null,
      corosyncLinks: null,
      pacemaker: null,
      stoppedDaemons: ['corosync', 'pacemaker'] as const,
      unresponsiveDaemons: [],
      storedCib: null,
    };
    const facts = {
      state: 'running',
      cut: false,
      answers: true,
      asking: false,
      lastResponseAt: 1,
      clusterView: stopped,
    } as const;
    const corosync = buildCorosyncView(
      pacemakerNodeNames.map((node) => ({ ...facts, node })),
      null,
    );
    const view = { ...buildPacemakerView([]), databases: [corosync] };
    const plan = planSamplePacemakerDeploy(buildPacemakerRequest(), { resources: runningPacemakerListing, view });
    expect(listClusterStartNodes(plan)).toEqual(pacemakerNodeNames);
    expect(listPacemakerCommands(plan).some((line) => line.includes('cluster setup'))).toBe(false);
  });
});
