import { expect } from 'vitest';
import { actOnLab, actOnNode } from '../../electron/engines/node-actions.ts';
import type { Recipe } from '../../electron/core/recipes/recipe.ts';
import { listFailoverReadyNodes } from '../../shared/verdict/activity.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import type { RunView } from '../../shared/model/run.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { waitForLab } from './expect-safe.ts';

/** The nodes that are active for a database, the backups that follow, and the database's quorum state. */
export interface ActiveBackupRoles {
  readonly active: readonly string[];
  readonly follow: readonly string[];
  readonly state: string;
}

/** A test fixture for a lab without automatic failover, in which the user promotes a replica manually. */
export interface ManualFailoverLab {
  readonly open: OpenLab;
  act(node: string, action: Parameters<typeof actOnNode>[3]): Promise<void>;
  all(action: 'start' | 'stop'): Promise<void>;
  inspect(): Promise<LabView>;
  waitFor(unmet: (view: LabView) => string | null, timeout?: number): Promise<unknown>;
  /** Waits for a warning, e.g. `replica/not-in-sync node-2`. */
  warned(code: string): Promise<unknown>;
  /** Runs a command on a node and returns its output. @throws if it fails */
  on(node: string, ...words: string[]): Promise<string>;
  action(id: string, node?: string, settings?: Record<string, string | boolean>): Promise<RunView>;
  /** Returns the current roles in a database. @param id the database's id; defaults to the first database */
  roles(id?: string): Promise<ActiveBackupRoles>;
}

/** Opens the test fixture for a lab of a recipe with manual failover. */
export async function openManualFailoverLab(name: string, recipe: Recipe): Promise<ManualFailoverLab> {
  const open = await openLab(name, recipe.image, new Map([[recipe.info.kind, recipe]]));
  const { engine, labs } = open;
  const inspect = () => labs.inspect(name, { timeoutMs: 60_000 });
  const waitFor = (unmet: (view: LabView) => string | null, timeout = 60_000) => waitForLab(labs, name, unmet, timeout);
  return {
    open,
    inspect,
    waitFor,
    on: async (node, ...words) => {
      const { exitCode, stdout, stderr } = await open.exec(node, ...words);
      if (exitCode !== 0) throw new Error(`${node}: ${words.join(' ')}: ${stderr}${stdout}`);
      return stdout.trim();
    },
    act: (node, action) => actOnNode({ engine, labs }, name, node, action),
    all: (action) => actOnLab({ engine, labs }, name, action),
    warned: (code) =>
      waitFor((view) => {
        const warnings = view.warnings.map((one) => (one.node === undefined ? one.code : `${one.code} ${one.node}`));
        return warnings.includes(code) ? null : `warnings: ${warnings.join(', ')}`;
      }),
    action: (id, node, settings = {}) =>
      open.done(open.runs.startAction(name, { action: id, ...(node === undefined ? {} : { node }), settings })),
    roles: async (id) => {
      const { databases } = await inspect();
      const database = databases.find((one) => id === undefined || one.id === id) ?? expect.fail(`no ${id}`);
      const { leaders: active, state } = getQuorum(database);
      return { active, follow: listFailoverReadyNodes(database), state };
    },
  };
}
