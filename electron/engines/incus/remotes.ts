import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import { StateFile } from '../../lib/state/state-file.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import type { HostEnvironment } from '../../lib/host.ts';

/** An Incus cluster that this user can run labs on. */
export interface IncusRemote {
  /** The name by which users select it: `--on incus:NAME`. */
  readonly name: string;
  /** The project that the certificate is restricted to. */
  readonly project: string;
  /** The addresses of the cluster's members, e.g. `10.0.0.11:8443`. */
  readonly addresses: readonly string[];
  /** SHA-256 of the cluster's certificate, as 64 hexadecimal digits. No other server is trusted. */
  readonly fingerprint: string;
  /** The client's certificate and private key, in PEM format. */
  readonly certificate: string;
  readonly key: string;
}

const storedRemoteSchema = v.object({
  version: v.literal(1),
  name: v.string(),
  project: v.string(),
  addresses: v.array(v.string()),
  fingerprint: v.string(),
  certificate: v.string(),
  key: v.string(),
});

/** Stores this user's Incus remotes, with one file for each in the state folder. Only this user can read the files. */
export class IncusRemotes {
  readonly #folder: string;

  constructor(host: Pick<HostEnvironment, 'platform' | 'env' | 'home'>) {
    this.#folder = join(getStateFolder(host), 'remotes');
  }

  /** Lists the remotes, sorted by name. Unreadable files are skipped. */
  async list(): Promise<readonly IncusRemote[]> {
    const fileNames = await readdir(this.#folder).catch(() => []);
    const jsonFileNames = fileNames.filter((fileName) => fileName.endsWith('.json')).toSorted();
    const remotes = await Promise.all(jsonFileNames.map((fileName) => this.#readFile(fileName)));
    return remotes.filter((remote) => remote !== null);
  }

  async write(remote: IncusRemote): Promise<void> {
    await new StateFile(this.#getFilePath(remote.name)).write(JSON.stringify({ version: 1, ...remote }));
  }

  async remove(name: string): Promise<void> {
    await new StateFile(this.#getFilePath(name)).remove();
  }

  #getFilePath(name: string): string {
    return join(this.#folder, `${name}.json`);
  }

  async #readFile(fileName: string): Promise<IncusRemote | null> {
    try {
      const stored = await new StateFile(join(this.#folder, fileName)).readJson();
      const { name, project, addresses, fingerprint, certificate, key } = v.parse(storedRemoteSchema, stored);
      return { name, project, addresses, fingerprint, certificate, key };
    } catch {
      return null;
    }
  }
}
