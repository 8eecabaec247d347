import type { Advice } from '../../../../shared/verdict/remedy.ts';
import type { PasswordLookup } from '../password-file.ts';

/** Describes the clients of a recipe's PostgreSQL database, so that the observer can log in as they do. */
export interface PostgresClientProfile {
  /** The name of both the clients' role and their database. */
  readonly name: string;
  /** The path of the password file on the clients' nodes. */
  readonly passwordFile: string;
  /** Set if clients ignore the password file when other users have any access to it, as libpq does. */
  readonly needsPrivateFile?: true;
  /**
   * Finds the clients' password in the text of the password file.
   * @returns null if the file has no password for that server
   */
  findPassword(text: string, server: Pick<PasswordLookup, 'hosts' | 'port'>): string | null;
  /** A shell command that prints the password. It is shown in advice. */
  readonly printPasswordCommand: string;
  /** Whether clients run on this node. By default, they run on every node with a replica. */
  canRunOn?(node: string): boolean;
  /**
   * Returns the port with which the client on this node is configured, or null if it is not known to differ from the
   * server's. If this is missing, clients use the port of the lab's servers.
   */
  findConfiguredPort?(node: string): number | null;
  /** Set if clients cannot use TLS, so that a server which requires it refuses them. */
  readonly lacksTls?: true;
  /** Set if clients connect to `localhost` on the server's own node. */
  readonly usesLoopback?: true;
  /** The advice for recreating the clients' role or database. */
  readonly recreateAdvice?: Advice;
}
