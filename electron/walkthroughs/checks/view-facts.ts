import { labLinks } from '../../../shared/links/reach.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { EntityView, LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { summaryOf, type VerdictSummary } from '../../../shared/verdict/summary.ts';
import type { Quorum } from '../../../shared/model/quorum.ts';

/**
 * What conditions are about: the fields of `quorate inspect --json`, with three simplifications. Each database has its `quorum`, `entities`
 * is the list itself, and `links` has the faults of all networks.
 */
export interface ViewFacts extends Omit<LabView, 'databases' | 'entities'> {
  readonly databases: readonly (DatabaseView & { readonly quorum: Quorum })[];
  readonly entities: readonly EntityView[];
  readonly links: readonly LabLink[];
  readonly verdict: VerdictSummary;
}

export const factsOf = (view: LabView): ViewFacts => ({
  ...view,
  databases: view.databases.map((database) => ({ ...database, quorum: quorumOf(database) })),
  entities: view.entities?.entities ?? [],
  get links() {
    return labLinks(view);
  },
  verdict: summaryOf(view),
});

/**
 * The fields that conditions can use. Walkthroughs of users contain these names, so a released one must not change. `true` marks a plain value, and
 * `items` a list. A pair of texts marks a yes-or-no field, and says what the two values mean. `words/` has the sentences about them.
 */
type FieldsOf<T> = {
  readonly [K in keyof T]?: NonNullable<T[K]> extends boolean
    ? true | readonly [yes: string, no: string]
    : NonNullable<T[K]> extends readonly (infer I)[]
      ? I extends object
        ? { readonly items: FieldsOf<I> }
        : true
      : NonNullable<T[K]> extends object
        ? { readonly fields: FieldsOf<NonNullable<T[K]>> } | 'any'
        : true;
};

const responds = ['responds', 'does not respond'] as const;
const facts = { items: { label: true, value: true } } as const;

export const viewFields: FieldsOf<ViewFacts> = {
  state: true,
  verdict: { fields: { text: true, mark: true, margin: true, healthy: ['is healthy', 'is not healthy'] } },
  request: { fields: { nodes: true, memoryMiB: true, settings: 'any' } },
  nodes: {
    items: {
      name: true,
      state: true,
      exitCode: true,
      ended: true,
      cut: ['is disconnected from its networks', 'is connected to its networks'],
      services: true,
      answers: { fields: { answers: responds } },
    },
  },
  tunnels: { items: { from: true, to: true, type: true, state: true } },
  links: { items: { from: true, to: true, network: true, port: true, loss: true, delayMs: true, rateKbit: true } },
  members: {
    items: { name: true, node: true, address: true, role: true, status: true, message: true, answers: responds, facts },
  },
  databases: {
    items: {
      id: true,
      electionTimer: true,
      quorum: {
        fields: { state: true, voters: true, needed: true, answering: true, canLose: true, leader: true, term: true },
      },
      replicas: {
        items: {
          node: true,
          kind: true,
          role: true,
          status: true,
          connected: ['is connected to a majority', 'is not connected to a majority'],
          leads: ['leads', 'does not lead'],
          votes: ['votes', 'does not vote'],
          term: true,
          leader: true,
          sync: {
            fields: {
              node: true,
              connected: ['is connected to its source', 'is not connected to its source'],
              behind: true,
              lag: { fields: { bytes: true } },
            },
          },
          answers: responds,
        },
      },
    },
  },
  logical: {
    fields: {
      switches: { items: { name: true, ports: true } },
      routers: { items: { name: true, ports: true } },
      ports: { items: { name: true, parent: true, type: true, node: true, up: ['is up', 'is down'] } },
      gateways: { items: { port: true, node: true } },
      chassis: { items: { name: true, hostname: true, encapType: true, encapIp: true } },
    },
  },
  config: 'any',
  entities: {
    items: {
      kind: true,
      name: true,
      state: true,
      pending: ['is pending', 'is not pending'],
      on: { items: { node: true, state: true } },
      facts,
    },
  },
  warnings: { items: { code: true, message: true, node: true, database: true } },
};
