import type { ClientHistory } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import type { TestClient } from '../../recipes/test-client.ts';
import type { FinalRead } from './check-history.ts';
import { NodeClient } from './node-client.ts';

/** A client on every node, so that both sides of a cut have one. Drills and experiments use them. */
export class NodeClients {
  readonly all: readonly NodeClient[];

  /** @param id of the drill or experiment; it is in each row */
  constructor(id: string, nodes: readonly string[], clientOn: (node: string) => TestClient, now: () => Millis) {
    const series = new Map(nodes.map((node, index) => [node, `${id}.${index + 1}`]));
    this.all = nodes.map((node) => new NodeClient({ node, series, client: () => clientOn(node), now }));
  }

  get series(): readonly string[] {
    return this.all.map(({ series }) => series);
  }

  /** Whether a write was sent that can still be acknowledged. */
  get areWaiting(): boolean {
    return this.all.some(({ isWaiting }) => isWaiting);
  }

  start(what: Parameters<NodeClient['start']>[0]): void {
    for (const client of this.all) client.start(what);
  }

  stop(): void {
    for (const client of this.all) client.stop();
  }

  close(): void {
    for (const client of this.all) client.close();
  }

  /** @param origin the moment from which its times count */
  history(origin: Millis): readonly ClientHistory[] {
    return this.all.map((client) => client.history(origin));
  }

  /** Their writes among the rows of a server. */
  found(rows: ReadonlyMap<string, ReadonlySet<number>>): FinalRead {
    return new Map(this.all.map(({ node, series }) => [node, rows.get(series) ?? new Set()]));
  }
}
