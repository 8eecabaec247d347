import { describe, expect, it } from 'vitest';
import { hasTrait, type Warning } from '../../../../../shared/model/warning.ts';
import { declareWarnings } from '../../../../../shared/model/warning-codes.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import type { Observations } from '../../../observers/observer.ts';
import { buildLabView } from '../../lab-view.ts';
import { NodeExitTracker } from '../../node-exit-tracker.ts';
import type { PassContext } from '../pass.ts';
import { listObservedWarnings } from './observed-warnings.ts';

const productCodes = declareWarnings(['cause', 'absence'], { 'node/fenced': '' });

const setUpWarnings: readonly Warning[] = [
  { code: 'port/unbound', message: '', unfinished: true },
  { code: 'database/even-voters', message: '' },
];

const listCodes = (options: Parameters<typeof listWarnings>[0]) => listWarnings(options).map(({ code }) => code);

function listWarnings({
  warnings = setUpWarnings,
  state = 'running',
  formsCluster = true,
  runId = null as string | null,
  isDeploy = false,
  isSetUpElsewhere = false,
  formerMembers = [] as string[],
  hasFormed = false,
  joiningNodes = null as string[] | null,
}) {
  const nodes = ['node-1', 'node-2'].map(
    (node) => ({ node, id: node, state, labels: {}, attachedNetworks: [], since: 0 }) as unknown as FoundNode,
  );
  const listing = { nodes, networks: [], listingErrors: [] };
  const request = { name: 'a', recipe: 'microovn', nodes: 2, memoryMiB: 256, settings: { form: formsCluster } };
  const members = [{ name: 'node-1', role: 'voter', answers: true }];
  const observations = {
    databases: [],
    members,
    services: new Map(),
    answers: new Map(),
    warnings,
  } as unknown as Observations;
  const view = buildLabView({
    lab: 'a',
    resources: listing,
    request,
    recipeTitle: '',
    networkTitles: new Map(),
    formsCluster,
    runId,
    observations,
    usage: new Map(),
    exitTracker: new NodeExitTracker(),
    now: 60_000,
  });
  const context = {
    resources: { listing, recipe: { info: { warnings: productCodes } } },
    observers: isSetUpElsewhere
      ? { openRunWatch: { warning: { code: 'change/running' } } }
      : { formingWatch: { hasFormed, state: joiningNodes && { plan: { nodes: joiningNodes } } } },
    observations,
    isDeploy,
    currentAndFormerMembers: new Set(formerMembers),
  } as unknown as PassContext;
  return listObservedWarnings(view, context);
}

describe('a lab in which node-2 is not a member', () => {
  it('says so', () => {
    expect(listCodes({})).toEqual(['node/not-a-member', 'port/unbound', 'database/even-voters']);
  });

  it.each([{ formsCluster: false }, { runId: 'run-1' }, { isSetUpElsewhere: true }])(
    'has no warning while it is being formed: %j',
    (options) => {
      expect(listCodes(options)).toEqual([]);
    },
  );

  it('reports clients that have never worked once the user has formed it', () => {
    const lab = { formsCluster: false, warnings: [{ code: 'client/refused', message: '', unfinished: true }] as const };
    expect([listCodes(lab), listCodes({ ...lab, hasFormed: true })]).toEqual([[], ['client/refused']]);
  });

  it('reports a full disk while the user forms it, even if the observer takes it for an unfinished set-up', () => {
    const warnings = [
      { code: 'replica/cannot-write', message: '', node: 'node-2', unfinished: true },
      { code: 'replica/stopped', message: '', node: 'node-2', unfinished: true },
    ] as const;
    expect(listCodes({ formsCluster: false, warnings })).toEqual(['replica/cannot-write']);
  });

  it('reports missing data unless its node has yet to join', () => {
    const warnings = [{ code: 'replica/damaged', message: '', node: 'node-2', unfinished: true }] as const;
    const formed = { formsCluster: false, hasFormed: true, warnings };
    expect(listCodes({ ...formed, hasFormed: false })).toEqual([]);
    expect(listCodes({ ...formed, joiningNodes: ['node-2'] })).toEqual([]);
    expect(listCodes({ ...formed, joiningNodes: ['node-3'] })).toEqual(['replica/damaged']);
    expect(listCodes(formed)).toEqual(['replica/damaged']);
  });

  it("gives a product's own warning the traits that its recipe declares", () => {
    const warnings = listWarnings({ warnings: [{ code: 'node/fenced', message: '' }] });
    expect(warnings.filter((one) => hasTrait(one, 'absence'))).toMatchObject([{ code: 'node/fenced' }]);
  });

  it('has no warning of a lost quorum during its deploy, unless a node is broken', () => {
    const run = { runId: 'run-1', warnings: [{ code: 'database/no-quorum', message: '' }] as const };
    expect(listCodes({ ...run, isDeploy: true })).toEqual([]);
    expect(listCodes({ ...run, isDeploy: true, state: 'stopped' })).toEqual(['database/no-quorum']);
    expect(listCodes(run)).toEqual(['database/no-quorum']);
  });

  it('does not warn about a node that the user has removed', () => {
    expect(listCodes({ formerMembers: ['node-2'] })).not.toContain('node/not-a-member');
  });
});
