import { describe, expect, it } from 'vitest';
import { toWireError } from '../../shared/errors.ts';
import type { LabConfig, RequestInput } from '../../shared/model/request.ts';
import { buildSamplePlanInput } from '../../test/fakes/products/plans.ts';
import { readRequest } from '../core/requests/request.ts';
import { emptyLab } from '../core/runs/read-lab.ts';
import { formatCommandLine } from '../core/steps/command-line.ts';
import { fillCommand } from '../core/steps/lab-secrets.ts';
import { findSecrets } from '../lib/secrets/find-secrets.ts';
import { formatPlanAsScript } from '../core/steps/to-script.ts';
import { createDockerCommandLines } from '../engines/docker/command-lines.ts';
import { recipes } from './index.ts';
import { getLabDialect } from './lxd/daemon-commands.ts';
import { buildResetNodeCommands } from './lxd/commands.ts';
import { lxdDialect } from './lxd/dialect.ts';

function explainRefusal(input: RequestInput): string | null {
  try {
    readRequest(input, { recipes, takenNames: [] });
    return null;
  } catch (error) {
    const { message, fix } = toWireError(error);
    return `${message} ${fix}`;
  }
}

function planDeploy(recipe: string, config: LabConfig) {
  const lab = buildSamplePlanInput(recipe, emptyLab);
  const otherImages = new Map(recipes.get(recipe)?.auxiliaryImages?.map((image) => [image, image]));
  return recipes.get(recipe)?.planDeploy({ ...lab, otherImages, request: { ...lab.request, config } }) ?? [];
}

const listLines = (recipe: string, config: LabConfig) =>
  planDeploy(recipe, config).flatMap((step) =>
    step.kind === 'commands' ? step.chains.flat().map((one) => `${one.node}$ ${formatCommandLine(one)}`) : [],
  );

it.each([
  ['lxd', 'cluster.offline_threshold', '30', 'Use the setting `offlineThreshold`'],
  ['incus', 'user.note', '-', 'from its input'],
  ['ovn-raft', 'external-ids:ovn_remote', 'x', 'Quorate depends on'],
  ['ovn-raft', 'external_ids:ovn-bridge-datapath-type', 'system', 'Use the setting `datapath`'],
  ['incus-ovn', 'external_ids:ovn-bridge-datapath-type', 'system', 'Leave it out'],
  ['incus-ovn', 'network.ovn.northbound_connection', 'x', 'Quorate depends on'],
  ['incus-ovn', 'options:default_acl_drop', 'yes', '`true` or `false`'],
  ['ovn-raft', 'northd_probe_interval', '1', 'Write `options:NAME`'],
  ['microovn', 'options:northd_probe_interval', '5s', 'a whole number'],
  ['ovn-active-backup', 'external_ids:ovn-monitor-all', 'true', 'runs no ovn-controller'],
])('%s refuses %s=%s', (recipe, key, value, reason) => {
  expect(explainRefusal({ recipe, config: { [key]: value } })).toContain(reason);
});

it("accepts each recipe's own example", () => {
  for (const [recipe, { config }] of recipes) {
    const [key = '', value = ''] = config?.example.split('=') ?? [];
    if (config !== undefined) expect(explainRefusal({ recipe, config: { [key]: value } })).toBeNull();
  }
});

describe('LXD', () => {
  it('lets no preseed overwrite a parameter', () => {
    const config = { 'images.auto_update_interval': '3' };
    expect(explainRefusal({ recipe: 'lxd', config })).toBeNull();
    expect(listLines('lxd', config).join()).not.toContain('auto_update_interval: 15');
    const password = { recipe: 'lxd', settings: { join: 'password' }, config: { 'core.trust_password': 'x' } };
    expect(explainRefusal(password)).toContain('preseed sets core.trust_password');
  });

  it('sets the parameters again after the reset of a node', () => {
    const lab = buildSamplePlanInput('lxd', emptyLab);
    const withConfig = { ...lab, request: { ...lab.request, config: { 'user.a': '1' } } };
    const commands = buildResetNodeCommands(getLabDialect(lxdDialect, withConfig), 'node-2');
    expect(commands.at(-1)?.words.at(-1)).toContain('lxc config set');
  });
});

it('gives each product of incus-ovn its own parameters, once', () => {
  const config = { 'user.a': '1', 'options:mac_prefix': '0a:00:00', 'external_ids:ovn-cms-options': 'a=b' };
  const lines = listLines('incus-ovn', config).filter((line) => line.startsWith('node-1$'));
  const find = (text: string) => lines.filter((line) => line.includes(text));
  expect(find('user.a')).toEqual([expect.stringMatching(/server-config <<EOF\nuser.a=1\nEOF$/)]);
  expect(find('mac_prefix=')).toEqual([expect.stringContaining('set NB_Global')]);
  expect(find('ovn-cms-options=')).toEqual([expect.stringContaining('ovs-vsctl')]);
});

it.each([
  ['postgres', 'app.password', String.raw`app.password = 'it''s "a" \\b'`],
  ['ovn-raft', 'external_ids:a-password', String.raw`external_ids:a-password="it's \"a\" \\b"`],
  ['incus', 'loki.auth.password', String.raw`loki.auth.password=it's "a" \b`],
])('%s quotes a secret as it quotes other values', (recipe, key, expected) => {
  const texts = planDeploy(recipe, { [key]: '<secret:a>' })
    .flatMap((step) => (step.kind === 'commands' ? step.chains.flat() : []))
    .map((command) => fillCommand(command, { a: String.raw`it's "a" \b` }))
    .flatMap(({ words, stdin = [] }) => [...words, ...stdin]);
  expect(texts).toContainEqual(expect.stringContaining(expected));
});

it('stops a script whose commands have a marker', () => {
  const steps = planDeploy('incus', { 'loki.auth.password': '<secret:a>' });
  const script = formatPlanAsScript(steps, {
    lab: 'a',
    engineCommands: createDockerCommandLines('docker'),
    title: 'T',
  });
  expect(script).toMatch(/^echo 'Replace each <secret:a> .*; exit 1$/m);
});

it('takes no default of a built-in recipe for a secret', () => {
  for (const { info } of recipes.values())
    for (const { key, default: value } of [...info.parameters, ...info.actions.flatMap((one) => one.parameters)])
      expect(findSecrets(key, typeof value === 'string' ? value : ''), `${info.kind} ${key}`).toEqual([]);
});
