import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { lxd } from './lxd.ts';
import {
  planLxdDeploy,
  listPlanStepIds,
  buildLxdRequest,
  getPlannedPreseed,
} from '../../../test/fakes/products/lxd-plans.ts';
import { joinTemplate } from './preseed.ts';

const fixtures = join(import.meta.dirname, '..', '..', '..', 'test', 'fixtures', 'lxd');

describe('a custom preseed', () => {
  const mine = 'config: {core.https_address: "$ADDRESS:8443"}\ncluster: {server_name: $NODE, enabled: true}\n';
  const joins = 'cluster: {enabled: true, server_address: "$ADDRESS:8443", cluster_token: $TOKEN}\n';

  it('is used unchanged except for its placeholders', () => {
    const bootstrapPreseed = `# cost: $5 and $NODES\n${mine}# $ADDRESS $TOKEN\n`;
    const steps = planLxdDeploy(lxd, buildLxdRequest(lxd, { bootstrapPreseed, joinPreseed: `${joins}# $5` }));
    expect(getPlannedPreseed(steps, 'bootstrap')).toBe(
      '# cost: $5 and $NODES\nconfig: {core.https_address: "172.28.0.11:8443"}\ncluster: {server_name: node-1, enabled: true}\n# 172.28.0.11 $TOKEN\n',
    );
    expect(getPlannedPreseed(steps, 'join:node-3')).toBe(
      'cluster: {enabled: true, server_address: "172.28.0.13:8443", cluster_token: TOKEN:NODE-3}\n# $5',
    );
  });

  it('can be one of the official documentation with placeholders for names, addresses and the certificate', () => {
    const read = (name: string) =>
      readFileSync(join(fixtures, name), 'utf8')
        .replace(/server_name: \w+/, 'server_name: $NODE')
        .replace(/(server_address|https_address): [\d.]+/, '$1: $ADDRESS')
        .replace(/cluster_address: [\d.]+/, 'cluster_address: $BOOTSTRAP_ADDRESS')
        .replace(/-----BEGIN[^"]*/, '$CERTIFICATE');
    const [bootstrapPreseed, joinPreseed] = [read('preseed-bootstrap.yaml'), read('preseed-join-password.yaml')];
    const steps = planLxdDeploy(lxd, buildLxdRequest(lxd, { bootstrapPreseed, joinPreseed }));
    expect(getPlannedPreseed(steps, 'join:node-2')).toBe(
      joinPreseed
        .replace('$NODE', 'node-2')
        .replace('$ADDRESS', '172.28.0.12')
        .replace('$BOOTSTRAP_ADDRESS', '172.28.0.11')
        .replace('$CERTIFICATE', 'CERTIFICATE'),
    );
  });

  it('without $TOKEN needs no token', () => {
    const joinPreseed = joinTemplate('password');
    expect(listPlanStepIds(planLxdDeploy(lxd, buildLxdRequest(lxd, { join: 'password', joinPreseed })))).not.toContain(
      'add:node-2',
    );
  });

  it('is passed on without the tabs and spaces that LXD cannot read', () => {
    const bootstrapPreseed = mine.replace('\n', '\t# a\tb\n\t\n').replace('enabled: true', 'enabled:\u00a0yes');
    expect(getPlannedPreseed(planLxdDeploy(lxd, buildLxdRequest(lxd, { bootstrapPreseed })), 'bootstrap')).toBe(
      'config: {core.https_address: "172.28.0.11:8443"} # a\tb\n \ncluster: {server_name: node-1, enabled: yes}\n',
    );
  });

  it.each([
    [{ joinPreseed: joinTemplate('password') }, 'settings.joinPreseed', 'does not set the password'],
    [{ bootstrapPreseed: mine, join: 'password' }, 'settings.joinPreseed', 'does not set the password'],
    [{ bootstrapPreseed: `${mine}# $API_ADDRESS` }, 'settings.bootstrapPreseed', 'needs a second network'],
  ])('that does not fit the other settings is refused before anything is created: %o', (settings, field, words) => {
    expect(() => buildLxdRequest(lxd, settings)).toThrow(expect.objectContaining({ code: 'input/invalid', field }));
    expect(() => buildLxdRequest(lxd, settings)).toThrow(words);
  });
});
