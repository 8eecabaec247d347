import type { LabEvent } from '../../../shared/model/event.ts';
import { tokenPattern } from '../../lib/secrets/is-secret.ts';
import { maskPasswords } from '../../lib/secrets/mask-passwords.ts';

/** The number of characters of a command that are stored. A pasted script can have thousands. */
const maxCommandLength = 200;

/** Returns a command as it is stored and shown: with its tokens and passwords masked, and shortened. */
export function redactCommand(text: string): string {
  const masked = maskPasswords(text.replaceAll(tokenPattern, '••••')).trim();
  return masked.length > maxCommandLength ? `${masked.slice(0, maxCommandLength)}…` : masked;
}

/** Builds the lab event for a command that was entered in a terminal. */
export function buildCommandEvent(node: string, text: string): Omit<LabEvent, 'timestamp'> {
  const command = redactCommand(text);
  return { type: 'terminal', action: 'command', actor_id: node, actor_name: node, attributes: { command } };
}
