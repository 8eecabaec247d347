import { utils } from 'ssh2';
import { readMachineJson, writeMachineJson } from './json-file.ts';

/** The SSH key pair with which the owner process logs in to the agents in virtual machines, in OpenSSH format. */
export interface AgentKeyPair {
  readonly private: string;
  readonly public: string;
}

/**
 * Loads the key pair for all machines, generating it on first use. It must stay the same, because saved memory contains
 * the public key.
 */
export async function loadOrCreateAgentKeys(file: string): Promise<AgentKeyPair> {
  const stored = await readMachineJson<AgentKeyPair>(file);
  if (stored !== null && areUsable(stored)) return stored;
  const keys = generateKeys();
  await writeMachineJson(file, keys);
  return keys;
}

function generateKeys(): AgentKeyPair {
  const keys = utils.generateKeyPairSync('ed25519', { comment: 'quorate' });
  return areUsable(keys) ? keys : generateKeys();
}

/**
 * Checks that ssh2 can parse a key pair. It drops the first byte of a public key if that is zero, so it cannot read one
 * in 256 of the keys that it generates.
 */
const areUsable = (keys: AgentKeyPair): boolean => !(utils.parseKey(keys.private) instanceof Error);
