import { expect } from 'vitest';
import { postgresHealthStep } from '../../electron/products/postgres/health-step.ts';
import { postgres } from '../../electron/products/postgres/postgres.ts';
import { requirePostgresDatabase } from '../../electron/products/postgres/server-state.ts';
import type { WireError } from '../../shared/errors.ts';
import type { Warning } from '../../shared/model/warning.ts';
import { parseRemedyCommand, type Advice } from '../../shared/verdict/remedy.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { findReplica, respondsWithRole } from '../../electron/core/recipes/manual-promotion.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';
import { expectRunFailure } from './failure-of.ts';

/** The `psql` arguments with which a client connects to the server on its own node. The SQL follows them. */
export const appPsqlArgs = ['-h', 'localhost', '-U', 'app', 'app', '-qAtc'] as const;

/** A lab with PostgreSQL, with helpers for its tests. */
export interface PostgresLab extends ManualFailoverLab {
  /** Waits until one server is the primary, and all others replicate. */
  healthy(): Promise<unknown>;
  write(node: string, row: string): Promise<unknown>;
  /** Returns the test rows that a node has. */
  rows(node: string): Promise<readonly string[]>;
  headline(): Promise<string>;
  /** Starts or stops a server in its node, and waits until Quorate has seen that. */
  service(node: string, verb: 'start' | 'stop'): Promise<unknown>;
  /** Runs statements as the superuser, and returns their values. */
  sql(node: string, ...statements: string[]): Promise<string>;
  /** Waits until a query returns true. */
  until(node: string, condition: string): Promise<unknown>;
  /** Runs an action that must fail, and returns its error. */
  refused(id: string, node: string, settings?: Record<string, string | boolean>): Promise<WireError>;
  /** Waits for a warning with this code, whose message or quote matches. */
  warning(code: string, words?: RegExp): Promise<Warning>;
  /** Runs, in order, the commands that the `fix` text of an advice quotes. */
  follow(advice: Advice): Promise<void>;
  /** Waits until there is no warning, and a client has been seen to write. */
  calm(): Promise<unknown>;
  sh(node: string, line: string): Promise<string>;
  /** Changes a setting of a server, e.g. `SET work_mem = 1024`, and reloads it. */
  set(node: string, setting: string): Promise<string>;
}

/** Opens the test fixture for a lab of the `postgres` recipe. */
export async function openPostgres(name: string): Promise<PostgresLab> {
  const lab = await openManualFailoverLab(name, postgres);
  const create = 'CREATE TABLE IF NOT EXISTS notes (note text)';
  const sh = (node: string, line: string) => lab.on(node, 'sh', '-c', line);
  const sql = (node: string, ...statements: string[]) =>
    lab.on(node, 'psql', '-qAt', ...statements.flatMap((one) => ['-c', one]));
  return {
    ...lab,
    sh,
    sql,
    set: (node, setting) => sql(node, `ALTER SYSTEM ${setting}`, 'SELECT pg_reload_conf()'),
    follow: async ({ fix = '' }) => {
      const commands = [...fix.matchAll(/(?:On (node-\d): )?`(.+?)`/g)];
      expect(commands, fix).not.toEqual([]);
      for (const [, node, command = ''] of commands) {
        const { remedy } = parseRemedyCommand(command) ?? {};
        if (node !== undefined) await sh(node, command);
        else if (remedy?.do === 'action')
          await lab.open.done(
            lab.open.runs.startAction(name, {
              action: remedy.action,
              node: remedy.node ?? '',
              settings: remedy.settings ?? {},
            }),
          );
        else if (remedy?.do === 'finish') await lab.open.done(lab.open.runs.finish(name));
        else if (remedy?.do === 'reconnect' || remedy?.do === 'restart')
          await lab.act(remedy.nodes[0] ?? '', remedy.do);
        else expect.fail(`Cannot follow: ${fix}`);
      }
    },
    calm: () =>
      lab.waitFor((view) => {
        if (view.warnings.length > 0) return JSON.stringify(view.warnings);
        return requirePostgresDatabase({ view }).clientCheck?.works === true ? null : 'no client has written';
      }),
    healthy: async () => lab.waitFor(postgresHealthStep(await lab.open.nodes()).unmet),
    write: (node, row) => lab.on(node, 'psql', ...appPsqlArgs, `${create}; INSERT INTO notes VALUES ('${row}')`),
    rows: async (node) => (await lab.on(node, 'psql', ...appPsqlArgs, 'TABLE notes')).split('\n'),
    service: async (node, verb) => {
      await lab.on(node, 'systemctl', verb, 'postgresql');
      return lab.waitFor((view) => {
        const database = requirePostgresDatabase({ view });
        const isSeen =
          verb === 'start' ? respondsWithRole(database, node) : findReplica(database, node)?.kind === 'stopped';
        return isSeen ? null : `${node} is ${findReplica(database, node)?.kind}`;
      });
    },
    until: (node, condition) =>
      lab.on(node, 'sh', '-c', 'until [ "$(psql -Atc "SELECT $0" app)" = t ]; do sleep 0.1; done', condition),
    refused: (action, node, settings = {}) =>
      expectRunFailure(lab.open, lab.open.runs.startAction(name, { action, node, settings })),
    warning: async (code, words = /./) => {
      let found: Warning | undefined;
      await lab.waitFor(({ warnings }) => {
        found = warnings.find((one) => one.code === code && words.test(`${one.message} ${one.quote?.text ?? ''}`));
        return found === undefined ? `warnings: ${JSON.stringify(warnings)}` : null;
      });
      return found ?? expect.fail(`no warning ${code}`);
    },
    headline: async () => {
      const view = await lab.inspect();
      return computeVerdict(view, view.at).text;
    },
  };
}
