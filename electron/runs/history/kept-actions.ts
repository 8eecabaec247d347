import { randomUUID } from 'node:crypto';
import { toWireError } from '../../../shared/errors.ts';
import type { HistoryEntry, HistoryRow } from '../../../shared/model/history.ts';
import { nodeLines } from '../../../shared/node-lines.ts';
import { nodeVerbs } from '../../../shared/text/node-verbs.ts';
import type { CallInput } from '../../../shared/rpc/rpc.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { actOnLab, actOnNode, type NodeActionDeps } from '../../engines/node-actions.ts';
import type { Engines } from '../../engines/engine.ts';
import { setLink } from '../../engines/set-link.ts';
import type { History } from './history.ts';

/** The changes of a lab that need no plan, each with its entry in the history. One that is refused or changes nothing has none. */
export class KeptActions {
  constructor(
    private readonly deps: { readonly engine: Engines; readonly labs: NodeActionDeps['labs'] },
    private readonly history: Pick<History, 'keep'>,
  ) {}

  /** See {@link actOnNode}. */
  onNode(lab: string, node: string, action: NodeAction): Promise<void> {
    return this.#act(lab, `${nodeVerbs[action]} ${node}`, (deps) => actOnNode(deps, lab, node, action));
  }

  /** See {@link actOnLab}. */
  onLab(lab: string, action: 'stop' | 'start'): Promise<void> {
    return this.#act(lab, `${nodeVerbs[action]} all nodes`, (deps) => actOnLab(deps, lab, action));
  }

  /** See {@link setLink}. */
  async setLink(link: CallInput<'link.set'>): Promise<void> {
    const { lab, from, to, network, delayMs, loss } = link;
    const where = network === undefined ? '' : ` in ${network}`;
    const entry = begun(`Set the link from ${from} to ${to}${where}: ${delayMs} ms delay, ${loss}% loss`);
    await setLink(this.deps, link);
    this.history.keep(lab, { ...entry, state: 'done', endedAt: Date.now() });
  }

  async #act(lab: string, title: string, work: (deps: NodeActionDeps) => Promise<void>): Promise<void> {
    const { engine, labs } = this.deps;
    const found = await labs.find(lab);
    const { traits, nodes, snapshots } = await engine.of(lab);
    let entry = begun(title);
    const change = (next: Partial<HistoryEntry>) => {
      entry = { ...entry, ...next };
      if (entry.rows.length > 0) this.history.keep(lab, entry);
    };
    /** Makes one call of the engine, with the line that does the same. */
    const call = async (action: NodeAction, id: string, calling: Promise<void>, network = '', address = '') => {
      const name = found.nodes.find((node) => node.id === id)?.name ?? id;
      const lines = [
        ...nodeLines(traits.lines.actions, action, name, [{ network, address, connected: action === 'cut' }]),
      ];
      const row: HistoryRow = { on: 'engine', lines, state: 'running', startedAt: Date.now(), endedAt: null };
      const end = (state: HistoryRow['state']) =>
        change({ rows: entry.rows.map((one) => (one === row ? { ...row, state, endedAt: Date.now() } : one)) });
      change({ rows: [...entry.rows, row] });
      await calling.catch((thrown: unknown) => {
        end('failed');
        throw thrown;
      });
      end('done');
    };
    const noting: NodeActionDeps['engine']['nodes'] = {
      start: (id) => call('start', id, nodes.start(id)),
      stop: (id, seconds) => call('stop', id, nodes.stop(id, seconds)),
      kill: (id) => call('kill', id, nodes.kill(id)),
      pause: (id) => call('pause', id, nodes.pause(id)),
      unpause: (id) => call('resume', id, nodes.unpause(id)),
      connect: (id, network, address) => call('restore', id, nodes.connect(id, network, address), network, address),
      disconnect: (id, network) => call('cut', id, nodes.disconnect(id, network), network),
    };
    try {
      await work({ engine: { nodes: noting, snapshots }, labs: { find: () => Promise.resolve(found) } });
      change({ state: 'done', endedAt: Date.now() });
    } catch (thrown) {
      change({ state: 'failed', endedAt: Date.now(), error: toWireError(thrown).message });
      throw thrown;
    }
  }
}

function begun(title: string): HistoryEntry {
  const id = `action-${randomUUID().slice(0, 8)}`;
  return { id, kind: 'action', title, state: 'running', startedAt: Date.now(), endedAt: null, rows: [] };
}
