import { describe, expect, it } from 'vitest';
import type { LabRequest, Setting } from '../../../shared/model/request.ts';
import type { FoundResources, FoundNode } from '../../engines/found-resources.ts';
import { labelKeys } from '../../engines/labels.ts';
import { readRequest } from '../../core/requests/request.ts';
import type { Recipe } from '../../core/recipes/recipe.ts';
import { incus } from './incus.ts';
import { lxd } from './lxd.ts';

const subnets = { mgmt: '172.28.0', api: '172.28.1' };
const nothing: FoundResources = { nodes: [], networks: [], listingErrors: [] };

function requestFor(recipe: Recipe, settings: Readonly<Record<string, Setting>> = {}, nodes = 3): LabRequest {
  const recipes = new Map([[recipe.info.kind, recipe]]);
  return readRequest({ recipe: recipe.info.kind, name: 'a', nodes, settings }, { recipes, takenNames: [] });
}

const node = (name: string, labels: Readonly<Record<string, string>> = {}): FoundNode => ({
  lab: 'a',
  since: 1,
  exitCode: null,
  createdAt: 1,
  memoryMiB: 256,
  attachedNetworks: [],
  state: 'running',
  id: name,
  name: `a-${name}`,
  node: name,
  labels,
});
const lab = (...nodes: FoundNode[]): FoundResources => ({ ...nothing, nodes });
const three = lab(node('node-1'), node('node-2'), node('node-3'));

const documents = (recipe: Recipe, request: LabRequest, found = three) =>
  recipe.listDocuments?.({ request, subnets, resources: found }) ?? [];
const textOf = (all: ReturnType<typeof documents>, name: string) => all.find((one) => one.name === name)?.text ?? '';

/** The preseed that the plan gives to each node, with the names of captured values. */
function fed(recipe: Recipe, request: LabRequest): ReadonlyMap<string, string> {
  const steps = recipe.planDeploy({ request, subnets, image: 'tag', resources: nothing, view: null });
  const commands = steps.flatMap((step) => (step.kind === 'commands' ? step.chains.flat() : []));
  return new Map(
    commands.flatMap(({ node: name, stdin }) =>
      stdin === undefined
        ? []
        : [[name, stdin.map((word) => (typeof word === 'string' ? word : `<${word.captured}>`)).join('')] as const],
    ),
  );
}

const own = {
  bootstrapPreseed: 'config:\n  core.https_address: $ADDRESS:8443\ncluster:\n  server_name: $NODE\n  enabled: true',
  joinPreseed:
    'cluster:\n  enabled: true\n  server_name: $NODE\n  server_address: $ADDRESS:8443\n  cluster_token: $TOKEN',
};

describe('the preseeds of a lab', () => {
  it.each([
    ['with tokens', lxd, {}],
    ['with a password', lxd, { join: 'password' }],
    ['with two networks', lxd, { separate: true }],
    ['with custom preseeds', lxd, own],
    ['of Incus', incus, {}],
  ] as const)('are those of the plan, with placeholders for captured values: %s', (_name, recipe, settings) => {
    const request = requestFor(recipe, settings);
    const all = documents(recipe, request);
    expect(all.map(({ name, node: of }) => [name, of])).toEqual([
      ['bootstrap.yaml', null],
      ['join.yaml', null],
      ['bootstrap-node-1.yaml', 'node-1'],
      ['join-node-2.yaml', 'node-2'],
      ['join-node-3.yaml', 'node-3'],
    ]);
    const feed = fed(recipe, request);
    for (const { node: of, text } of all.filter((one) => one.node !== null)) {
      const captured = text
        .replace('$TOKEN', `<token:${of ?? ''}>`)
        .replace('$CERTIFICATE', '<certificate>')
        .replace('$PASSWORD', '<password>');
      expect(captured.trimEnd()).toBe(feed.get(of ?? '')?.trimEnd());
      expect(text.endsWith('\n')).toBe(true);
    }
  });

  it.each([
    [lxd, {}],
    [lxd, { join: 'password' }],
    [lxd, { separate: true }],
    [incus, {}],
  ] as const)('include two templates that deploy the same lab again: %#', (recipe, settings) => {
    const request = requestFor(recipe, settings);
    const pair = Object.fromEntries(
      documents(recipe, request).flatMap(({ setting, text }) => (setting === undefined ? [] : [[setting, text]])),
    );
    expect(Object.keys(pair)).toEqual(['bootstrapPreseed', 'joinPreseed']);
    const again = requestFor(recipe, { ...settings, ...(recipe === lxd ? { join: 'token' } : {}), ...pair });
    expect([...fed(recipe, again)]).toEqual([...fed(recipe, request)]);
  });

  it('contain no secrets, and say what happened to each', () => {
    const notes = documents(lxd, requestFor(lxd, { join: 'password' })).map(({ note }) => note);
    expect(notes[2]).toBe('`$PASSWORD`: generated during the deploy. The cluster stores only its hash.');
    expect(notes[3]).toContain('`$CERTIFICATE`: the certificate of the cluster');
    expect(notes[3]).toContain('or another member if the lab was finished later');
    expect(documents(lxd, requestFor(lxd))[3]?.note).toBe(
      '`$TOKEN`: created for node-2 by `cluster add`. It worked only once and is not stored.',
    );
  });

  it('use a token for a node that was added later, even if the others joined with a password', () => {
    const request = requestFor(lxd, { join: 'password' });
    const grown = lab(
      node('node-1'),
      node('node-2', { [labelKeys.isAddedLater]: 'yes' }),
      node('node-3'),
      node('node-4'),
    );
    const all = documents(lxd, request, grown);
    for (const name of ['join-node-2.yaml', 'join-node-4.yaml']) {
      expect(textOf(all, name)).toContain('cluster_token: $TOKEN');
      expect(textOf(all, name)).not.toContain('cluster_password');
    }
    expect(textOf(all, 'join-node-3.yaml')).toContain('cluster_password: $PASSWORD');
    const [made] = lxd.planAddMember({
      request,
      subnets,
      image: 'tag',
      resources: three,
      view: viewOf(),
      node: 'node-4',
    });
    expect(made?.kind === 'nodes' && made.nodes[0]?.labels[labelKeys.isAddedLater]).toBe('yes');
  });

  it('do not know which member an added node contacted', () => {
    const asks = { ...own, joinPreseed: `${own.joinPreseed}\n  cluster_address: $BOOTSTRAP_ADDRESS:8443` };
    const fourth = documents(lxd, requestFor(lxd, asks), lab(node('node-1'), node('node-4'))).at(-1);
    expect(fourth?.text).toContain('cluster_address: $BOOTSTRAP_ADDRESS:8443');
    expect(fourth?.note).toContain('which is not stored');
  });

  it('do not exist if no cluster was formed', () => {
    expect(documents(lxd, requestFor(lxd, { form: false }))).toEqual([]);
  });
});

/** Three members. The first one leads. */
function viewOf() {
  const answers = { source: '', observedAt: 1, answers: true };
  const names = ['node-1', 'node-2', 'node-3'];
  return {
    name: 'a',
    nodes: names.map((name) => ({ name, answers })),
    members: names.map((name) => ({ name, role: 'voter', status: 'Online' })),
    databases: [],
  } as never;
}
