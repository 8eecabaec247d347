import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { incus } from './incus.ts';
import { lxd } from './lxd.ts';
import {
  planLxdDeploy,
  listPlanStepIds,
  buildLxdLabState,
  buildLxdRequest,
  subnets,
  listLxdPlanCommands,
  getPlannedPreseed,
} from '../../../test/fakes/products/lxd-plans.ts';

const fixtures = join(import.meta.dirname, '..', '..', '..', 'test', 'fixtures', 'lxd');

describe('a lab of three', () => {
  it('is bootstrapped, then each other node gets a token and joins', () => {
    const steps = planLxdDeploy(lxd, buildLxdRequest(lxd));
    expect(listPlanStepIds(steps)).toEqual([
      ...['image', 'networks', 'nodes', 'bootstrap'],
      ...['add:node-2', 'join:node-2', 'add:node-3', 'join:node-3', 'health'],
    ]);
    expect(listLxdPlanCommands(steps).map((line) => line.split('\n')[0])).toEqual([
      'node-1: lxd waitready --timeout=40',
      'node-1: lxd init --preseed <<EOF',
      'node-2: lxd waitready --timeout=40',
      'node-3: lxd waitready --timeout=40',
      'node-1: lxc cluster add -q node-2',
      'node-2: lxd init --preseed <<EOF',
      'node-1: lxc cluster add -q node-3',
      'node-3: lxd init --preseed <<EOF',
    ]);
  });

  it('uses the preseeds of the official documentation', () => {
    const [token, password] = ['token', 'password'].map((join) => planLxdDeploy(lxd, buildLxdRequest(lxd, { join })));
    const recorded = (name: string) => {
      const text = readFileSync(join(fixtures, name), 'utf8')
        .replaceAll(/node(?=\d)/g, 'node-')
        .replaceAll('10.55.60.171', '172.28.0.11')
        .replaceAll('10.55.60.155', '172.28.0.12')
        .replaceAll('10.55.60.173', '172.28.0.13')
        .replaceAll('sekret', 'PASSWORD')
        .replaceAll(/"-----BEGIN[^"]*"/g, '"CERTIFICATE"')
        .replaceAll(/eyJ[\w=]*/g, 'TOKEN:NODE-3');
      return parse(text) as unknown;
    };
    expect(parse(getPlannedPreseed(password ?? [], 'bootstrap'))).toEqual(recorded('preseed-bootstrap.yaml'));
    expect(parse(getPlannedPreseed(password ?? [], 'join:node-2'))).toEqual(recorded('preseed-join-password.yaml'));
    expect(parse(getPlannedPreseed(token ?? [], 'join:node-3'))).toEqual(recorded('preseed-join-token.yaml'));
  });

  it('can use a hidden password and the certificate of the cluster instead of tokens', () => {
    const steps = planLxdDeploy(lxd, buildLxdRequest(lxd, { join: 'password' }));
    expect(listPlanStepIds(steps)).toEqual([
      ...['image', 'networks', 'nodes', 'bootstrap', 'trust', 'join:node-2', 'join:node-3', 'health'],
    ]);
    expect(listLxdPlanCommands(steps)).toContain('node-1: cat /proc/sys/kernel/random/uuid');
    expect(listLxdPlanCommands(steps)).toContain(
      String.raw`node-1: sed ':a;N;$!ba;s/\n/\n\n/g' /var/lib/lxd/cluster.crt`,
    );
    expect(listLxdPlanCommands(steps).join('\n')).toContain('cluster_password: ${password}');
  });

  it('can have a separate network for clients', () => {
    const steps = planLxdDeploy(lxd, buildLxdRequest(lxd, { separate: true }));
    expect(parse(getPlannedPreseed(steps, 'bootstrap'))).toMatchObject({
      config: { 'core.https_address': '172.28.1.11:8443', 'cluster.https_address': '172.28.0.11:8443' },
    });
    const lines = listLxdPlanCommands(steps);
    const set = lines.indexOf('node-2: lxc config set core.https_address 172.28.1.12:8443');
    expect(lines[set + 1]).toContain('server_address: 172.28.0.12:8443');
    expect(lxd.networks(buildLxdRequest(lxd, { separate: true })).map(({ role }) => role)).toEqual(['mgmt', 'api']);
  });

  it('changes the offline threshold right after the bootstrap', () => {
    const set = 'node-1: lxc config set cluster.offline_threshold';
    expect(listLxdPlanCommands(planLxdDeploy(lxd, buildLxdRequest(lxd, { offlineThreshold: 11 })))[2]).toBe(
      `${set} 11`,
    );
    expect(
      listLxdPlanCommands(planLxdDeploy(lxd, buildLxdRequest(lxd))).filter((line) => line.startsWith(set)),
    ).toEqual([]);
  });

  it('does not form a cluster if the user wants to do that', () => {
    const request = buildLxdRequest(lxd, { form: false });
    expect(listPlanStepIds(planLxdDeploy(lxd, request))).toEqual(['image', 'networks', 'nodes', 'ready']);
    const none = { 'node-1': 'none', 'node-2': 'none', 'node-3': 'none' } as const;
    expect(
      listPlanStepIds(lxd.planAddMember({ request, subnets, image: 'tag', ...buildLxdLabState(none), node: 'node-4' })),
    ).toEqual(['nodes:node-4', 'ready:node-4']);
    expect(
      listPlanStepIds(
        lxd.planRemoveMember({ request, subnets, ...buildLxdLabState(none), node: 'node-3', force: false, image: '' }),
      ),
    ).toEqual(['stored', 'remove:node-3']);
  });

  it('has the same plan with Incus, with other names', () => {
    const renamed = (line: string) =>
      line
        .replaceAll('lxdbr0', 'incusbr0')
        .replaceAll(/: lxd /g, ': incus admin ')
        .replaceAll(/: lxc /g, ': incus ');
    const steps = planLxdDeploy(incus, buildLxdRequest(incus));
    expect(listLxdPlanCommands(steps)).toEqual(
      listLxdPlanCommands(planLxdDeploy(lxd, buildLxdRequest(lxd))).map(renamed),
    );
    expect(steps.find(({ kind }) => kind === 'image')).toMatchObject({ image: 'incus' });
    expect(incus.info.parameters.map(({ key }) => key)).not.toContain('join');
  });
});

describe('an incomplete lab', () => {
  it('keeps its members and resets the other nodes', () => {
    const present = buildLxdLabState({ 'node-1': 'leader', 'node-2': 'standby', 'node-3': 'none' });
    const steps = planLxdDeploy(lxd, buildLxdRequest(lxd), present);
    expect(listPlanStepIds(steps)).toEqual([
      ...['image', 'networks', 'nodes', 'empty:node-3', 'online', 'add:node-3', 'join:node-3', 'health'],
    ]);
    expect(listLxdPlanCommands(steps).filter((line) => !line.startsWith('node-3:'))).toEqual([
      expect.stringMatching(/^node-1: .*lxd sql global "INSERT/),
      "node-1: sh -c 'lxc cluster remove node-3 --force --yes || true'",
      `node-1: lxd sql global 'DELETE FROM nodes WHERE name = '\\''node-3'\\'' AND state = 1'`,
      "node-1: sh -c 'lxd cluster remove-raft-node -q 172.28.0.13:8443 || true'",
      'node-1: lxc cluster add -q node-3',
    ]);
  });

  it('without members is reset and bootstrapped', () => {
    const present = buildLxdLabState({ 'node-1': 'none', 'node-2': 'none', 'node-3': 'none' });
    expect(listPlanStepIds(planLxdDeploy(lxd, buildLxdRequest(lxd), present)).slice(3, 5)).toEqual([
      'empty',
      'bootstrap',
    ]);
  });

  it('gets the offline threshold only if its interrupted bootstrap has not set one', () => {
    const { resources, view } = buildLxdLabState({ 'node-1': 'leader', 'node-2': 'none', 'node-3': 'none' });
    const request = buildLxdRequest(lxd, { offlineThreshold: 11 });
    const listCommands = (config: Record<string, string>) =>
      listLxdPlanCommands(planLxdDeploy(lxd, request, { resources, view: view && { ...view, config } }));
    const set = 'node-1: lxc config set cluster.offline_threshold 11';
    expect(listCommands({ 'cluster.offline_threshold': '20' })).toContain(set);
    expect(listCommands({ 'cluster.offline_threshold': '30' })).not.toContain(set);
  });

  it('gets a new password, because the first one is not stored', () => {
    const present = buildLxdLabState({ 'node-1': 'leader', 'node-2': 'standby', 'node-3': 'none' });
    const steps = planLxdDeploy(lxd, buildLxdRequest(lxd, { join: 'password' }), present);
    expect(listLxdPlanCommands(steps)).toContain('node-1: lxc config set core.trust_password "$password"');
  });

  it('is not formed again if it is unknown whether there is a cluster', () => {
    const present = buildLxdLabState({ 'node-1': 'none', 'node-2': 'none', 'node-3': 'none' }, ['node-2']);
    expect(() => planLxdDeploy(lxd, buildLxdRequest(lxd), present)).toThrow(
      'node-2 did not respond, so it is unknown whether there is a cluster.',
    );
  });
});
