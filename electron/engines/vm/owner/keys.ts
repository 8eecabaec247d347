import { utils } from 'ssh2';
import { readMachineJson, writeMachineJson } from './json-file.ts';

/** The SSH key pair with which the owner process logs in to the agents in virtual machines, in OpenSSH format. */
export interface AgentKeyPair {
  readonly private: string;
  readonly public: string;
}

/**
 * Loads the key pair for all machines, generating it on first use. The pair must never change, because the saved memory
 * of a machine contains the public key.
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
 * Whether ssh2 can parse a key pair. When ssh2 generates a pair, it drops a leading zero byte of the public key. It
 * therefore cannot parse one in 256 of its own pairs.
 */
const areUsable = (keys: AgentKeyPair): boolean => !(utils.parseKey(keys.private) instanceof Error);
