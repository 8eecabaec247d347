import { actOnNode } from '../../electron/engines/node-actions.ts';
import { recipes } from '../../electron/products/index.ts';
import { listPromotedNodes } from '../../electron/products/ovn/pacemaker/health.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { Setting } from '../../shared/model/request.ts';
import type { RunView } from '../../shared/model/run.ts';
import { openLab, type OpenLab } from './recipe-suite-lab.ts';
import { until } from './until.ts';
import { markViolation } from '../runner/safety.ts';
import { expectNoSecondPrimary, waitForLab } from './expect-safe.ts';

/** A lab of OVN on Pacemaker, with helpers for its tests. */
export interface PacemakerLab {
  readonly open: OpenLab;
  look(): Promise<LabView>;
  waitFor(unmet: (view: LabView) => string | null, timeout?: number): Promise<void>;
  act(node: string, action: Parameters<typeof actOnNode>[3]): Promise<void>;
  action(action: string, node?: string, settings?: Readonly<Record<string, Setting>>): Promise<RunView>;
  /** Returns the promoted node. @throws if there is none, or more than one */
  promoted(): Promise<string>;
  /**
   * Runs `ovn-nbctl` on a node and returns its output. Repeats it if necessary, because the server listens only a
   * moment after its address has moved.
   */
  nbctl(node: string, ...words: string[]): Promise<string>;
  /** Writes to the node's own server, which also works if the node is disconnected. @throws if the server refuses */
  write(node: string, name: string): Promise<void>;
  /**
   * Returns the sorted names of the switches in the node's own replica, e.g. `after before`. It omits `ls0`, which has
   * the demo workloads.
   */
  copyOn(node: string): Promise<string>;
  /** Waits until the node's own replica has exactly these switches. */
  copyIs(node: string, names: string): Promise<void>;
  /** Runs a command on a node and returns its stdout. @throws if it fails */
  output(node: string, line: string): Promise<string>;
  /** Runs lines in a shell, as a reader would type them, and returns their stdout. @throws at the first that fails */
  type(node: string, ...lines: readonly string[]): Promise<string>;
  /** Waits until Pacemaker counts these nodes as online. */
  waitUntilOnline(nodes: readonly string[]): Promise<void>;
}

/** The log of Pacemaker on each node, which explains failures. */
export const pacemakerLog = '/var/log/pacemaker/pacemaker.log';

/** Opens a backend for an OVN on Pacemaker lab, and returns the lab's test helpers. */
export async function openPacemaker(lab: string): Promise<PacemakerLab> {
  return wrapPacemakerLab(await openLab(lab, 'pacemaker', recipes, pacemakerLog));
}

/** Adds the Pacemaker test helpers to a lab that is already open. */
export function wrapPacemakerLab(open: OpenLab): PacemakerLab {
  const lab = open.name;
  const localDbOption = '--db=unix:/var/run/ovn/ovnnb_db.sock';
  const look = () => open.labs.inspect(lab, { timeoutMs: 60_000 });
  const run = async (node: string, command: readonly string[]) => {
    const { exitCode, stdout, stderr } = await open.exec(node, ...command);
    if (exitCode !== 0) throw new Error(`${node}: ${command.join(' ')}: ${exitCode} ${stdout}${stderr}`);
    return stdout;
  };
  const output = (node: string, line: string) => run(node, line.split(' '));
  const waitFor: PacemakerLab['waitFor'] = (unmet, timeout = 60_000) => waitForLab(open.labs, lab, unmet, timeout);
  const copyOn = async (node: string) => {
    const { stdout } = await open.exec(
      node,
      ...`ovn-nbctl ${localDbOption} --timeout=5 --bare --columns=name list Logical_Switch`.split(' '),
    );
    return stdout
      .trim()
      .split(/\s+/)
      .filter((name) => name !== 'ls0')
      .toSorted()
      .join(' ');
  };
  return {
    open,
    look,
    output,
    copyOn,
    waitFor,
    type: async (node, ...lines) => {
      let stdout = '';
      for (const line of lines) stdout += await run(node, ['bash', '-c', line]);
      return stdout;
    },
    waitUntilOnline: (nodes) =>
      waitFor(({ members }) => {
        const offline = nodes.find((node) => members.find(({ name }) => name === node)?.status !== 'online');
        return offline === undefined ? null : `${offline} is not online`;
      }, 120_000),
    act: async (node, action) => {
      await actOnNode({ engine: open.engine, labs: open.labs }, lab, node, action);
    },
    action: (action, node, settings) =>
      open.done(
        open.runs.startAction(lab, {
          action,
          ...(node === undefined ? {} : { node }),
          ...(settings === undefined ? {} : { settings }),
        }),
      ),
    promoted: async () => {
      const promotedNodes = listPromotedNodes(await look());
      expectNoSecondPrimary(promotedNodes);
      const [node] = promotedNodes;
      if (node === undefined) throw new Error('No node is promoted.');
      return node;
    },
    nbctl: (node, ...words) => {
      let last = '';
      return until(
        async () => {
          const { exitCode, stdout, stderr } = await open.exec(node, 'ovn-nbctl', '--timeout=5', ...words);
          last = stderr;
          return exitCode === 0 ? stdout.trim() : null;
        },
        () => `ovn-nbctl ${words.join(' ')} on ${node}: ${last}`,
        30_000,
      );
    },
    write: async (node, name) => {
      await output(node, `ovn-nbctl ${localDbOption} --timeout=5 --may-exist ls-add ${name}`);
    },
    copyIs: async (node, names) => {
      let last = '';
      await until(
        async () => {
          last = await copyOn(node);
          return last === names ? true : null;
        },
        () => `${node} has ${last}, not ${names}`,
        30_000,
      ).catch((error: unknown) => {
        const isRowMissing = names.split(' ').some((name) => name !== '' && !last.split(' ').includes(name));
        throw isRowMissing ? markViolation('lost-write', error) : error;
      });
    },
  };
}
