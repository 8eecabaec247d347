import type { EntityView, EntityFact } from '../../../shared/model/entity.ts';
import type { NodeEvidence } from '../../../shared/model/evidence.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LogicalView } from '../../../shared/model/logical-view.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { LabLink, LinkState } from '../../../shared/model/link.ts';
import type { LabRequest, NextAction } from '../../../shared/model/request.ts';
import type * as Json from '../../../shared/public/index.ts';
import type { VerdictSummary } from '../../../shared/verdict/summary.ts';
import { warningKeys } from './advice.ts';
import { databaseKeys, observedKeys } from './database.ts';
import { fromModelKey, type JsonKeys } from './keys.ts';

/**
 * A lab's view together with its verdict. `headline` is the verdict as it is worded at this moment, which can depend on
 * the current time.
 */
export interface LabViewWithVerdict extends LabView {
  readonly verdict: VerdictSummary;
  readonly headline: Pick<VerdictSummary, 'text' | 'detail' | 'mark'>;
}

// Each table below lists the keys that are published, with their types. A `flag` is true or absent, `any` is an object
// whose keys are data, and `[table]` is a list. See `JsonKeys` for the details.
const linkStateKeys: JsonKeys<LinkState, Json.LinkState> = {
  from: 'text',
  to: 'text',
  delayMs: 'number',
  loss: 'number',
  jitterMs: 'number',
  rateKbit: 'number',
  port: 'number',
  until: 'number',
};

/** The public JSON keys of a link fault, with its network. */
export const labLinkKeys: JsonKeys<LabLink, Json.LabLink> = { ...linkStateKeys, network: 'text' };

const factKeys: JsonKeys<EntityFact, Json.Fact> = { label: 'text', value: 'text', explains: 'flag' };

const nodeKeys: JsonKeys<NodeView, Json.Node> = {
  name: 'text',
  aside: fromModelKey('auxiliary', 'text'),
  entry: 'flag',
  client: 'flag',
  outside: 'flag',
  unfinished: 'flag',
  id: 'text',
  host: 'text',
  zone: 'text',
  state: 'text',
  since: 'number',
  exitCode: 'number',
  ended: 'text',
  cut: 'boolean',
  addresses: [{ network: 'text', address: 'text', connected: 'boolean' }],
  services: ['text'],
  versions: 'any',
  disk: { slowMs: 'number', full: 'flag', errors: 'flag' },
  usage: { cpuPercent: 'number', memoryMiB: 'number', observedAt: 'number' },
  memoryLimitMiB: 'number',
  answers: observedKeys,
};

const memberKeys: JsonKeys<MemberView, Json.Member> = {
  name: 'text',
  node: 'text',
  address: 'text',
  role: 'text',
  status: 'text',
  outdated: 'flag',
  joining: 'flag',
  message: 'text',
  failureDomain: 'text',
  facts: [factKeys],
  ...observedKeys,
};

/** The public JSON keys of an entity: an object of a product, such as an LXD instance. */
export const entityKeys: JsonKeys<EntityView, Json.Entity> = {
  kind: 'text',
  name: 'text',
  state: 'text',
  pending: 'boolean',
  on: [{ node: 'text', state: 'text', absent: 'flag' }],
  facts: [factKeys],
  command: 'text',
};

const evidenceKeys: JsonKeys<NodeEvidence, Json.NodeEvidence> = {
  node: 'text',
  newLogLines: [{ file: 'text', text: 'text', level: 'text', count: 'number', firstAt: 'number', lastAt: 'number' }],
  changes: [{ path: 'text', what: 'text', before: 'text', after: 'text', at: 'number' }],
  gaps: ['text'],
};

const logicalKeys: JsonKeys<LogicalView, Json.Logical> = {
  switches: [{ name: 'text', ports: 'number' }],
  routers: [{ name: 'text', ports: 'number' }],
  ports: [
    {
      name: 'text',
      parent: 'text',
      type: 'text',
      addresses: ['text'],
      dynamic: 'text',
      peer: 'text',
      node: 'text',
      up: 'boolean',
    },
  ],
  chassis: [{ name: 'text', hostname: 'text', encapType: 'text', encapIp: 'text', connected: 'flag' }],
  gateways: [{ port: 'text', node: 'text', standby: ['text'] }],
  nb: observedKeys,
  sb: observedKeys,
};

/** The public JSON keys of a follow-up action in a lab file. */
export const nextActionKeys: JsonKeys<NextAction, Json.NextAction> = { do: 'text', on: 'text', with: 'any' };

const labRequestKeys: JsonKeys<LabRequest, Json.LabRequest> = {
  name: 'text',
  recipe: 'text',
  recipeVersion: 'text',
  nodes: 'number',
  zones: ['text'],
  memoryMiB: 'number',
  settings: 'any',
  on: 'text',
  vm: 'flag',
  then: [nextActionKeys],
};

/** The public JSON keys of a verdict: how many nodes a lab can lose. */
export const verdictKeys: JsonKeys<VerdictSummary, Json.Verdict> = {
  text: 'text',
  detail: 'text',
  mark: 'text',
  margin: 'number',
  expendable: ['text'],
  expendableZones: ['text'],
  healthy: 'boolean',
};

/**
 * The public JSON keys of a lab, as `quorate inspect` prints it and as conditions (such as those of `quorate wait`)
 * query it. `entities` is omitted here, because the output and the conditions use different forms of it.
 */
export const labJsonKeys: JsonKeys<Omit<LabViewWithVerdict, 'entities'>, Omit<Json.Lab, 'entities'>> = {
  name: 'text',
  request: labRequestKeys,
  recipeTitle: 'text',
  createdAt: 'number',
  state: 'text',
  runId: 'text',
  observed: 'boolean',
  nodes: [nodeKeys],
  networks: [{ name: 'text', id: 'text', role: 'text', title: 'text', subnet: 'text', links: [linkStateKeys] }],
  clients: [
    {
      name: 'text',
      image: 'text',
      state: 'text',
      zone: 'text',
      addresses: [{ network: 'text', address: 'text', connected: 'boolean' }],
      proxy: 'text',
      links: [{ ...linkStateKeys, network: 'text' }],
      connections: [{ node: 'text', count: 'number' }],
    },
  ],
  tunnels: [{ from: 'text', to: 'text', type: 'text', state: 'text' }],
  members: [memberKeys],
  databases: [databaseKeys],
  logical: logicalKeys,
  config: 'any',
  connections: [{ title: 'text', port: 'number', forward: 'text', commands: ['text'] }],
  warnings: [warningKeys],
  evidence: [evidenceKeys],
  unsettled: 'flag',
  concealed: 'flag',
  at: 'number',
  place: 'text',
  cli: 'text',
  verdict: verdictKeys,
  headline: { text: 'text', detail: 'text', mark: 'text' },
};
