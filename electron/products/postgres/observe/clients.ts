import type { Advice } from '../../../../shared/verdict/remedy.ts';

/** Describes the clients of a recipe's PostgreSQL database, so that the observer can log in as they do. */
export interface PostgresClientProfile {
  /** The name of their role and of their database. */
  readonly name: string;
  /** The path of the file on their nodes that has their password. */
  readonly passwordFile: string;
  /** Set if they ignore that file when other users have any access to it, as libpq does. */
  readonly needsPrivateFile?: true;
  /**
   * Finds their password in the text of the password file.
   * @param hosts the name and the address of the server
   * @returns null if the file has no password for that server
   */
  findPassword(text: string, hosts: readonly string[]): string | null;
  /** A shell command that prints the password, for advice. */
  readonly printPassword: string;
  /** Whether clients run on this node. By default, they run on every node with a replica. */
  canRunOn?(node: string): boolean;
  /** Set if they connect to `localhost` on the server's own node. */
  readonly useLoopback?: true;
  /** The advice for recreating their role or their database. */
  readonly recreateAdvice?: Advice;
}
