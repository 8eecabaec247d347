import { utils } from 'ssh2';
import { readJson, writeJson } from './json-file.ts';

/** Keys of an agent, in OpenSSH format. */
export interface Keys {
  readonly private: string;
  readonly public: string;
}

/** The keys for the agents of all machines. They stay the same, because saved memory contains the public one. */
export async function openKeys(file: string): Promise<Keys> {
  const kept = await readJson<Keys>(file);
  if (kept !== null && areUsable(kept)) return kept;
  const keys = newKeys();
  await writeJson(file, keys);
  return keys;
}

function newKeys(): Keys {
  const keys = utils.generateKeyPairSync('ed25519', { comment: 'quorate' });
  return areUsable(keys) ? keys : newKeys();
}

/** ssh2 drops the first byte of a public key if it is zero, so it cannot read one in 256 of its own keys. */
const areUsable = (keys: Keys): boolean => !(utils.parseKey(keys.private) instanceof Error);
