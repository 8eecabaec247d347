import type { Advice } from '../../../../shared/verdict/remedy.ts';

/** The clients of a recipe's database. */
export interface Clients {
  /** Of their role, and of their database. */
  readonly name: string;
  /** The file in their nodes that has their password. */
  readonly passwordFile: string;
  /** They ignore that file if others have any right to it, as libpq does. */
  readonly needsPrivateFile?: true;
  /** @param hosts the name and the address of the server @returns null if the file has no password for it */
  passwordIn(text: string, hosts: readonly string[]): string | null;
  /** A shell command that prints the password, for advice. */
  readonly printPassword: string;
  /** Without this, they run on every node with a copy. */
  canRunOn?(node: string): boolean;
  /** On the server's own node they connect to `localhost`. */
  readonly useLoopback?: true;
  /** How to get their role or their database back. */
  readonly recreate?: Advice;
}
