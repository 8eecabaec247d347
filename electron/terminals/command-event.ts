import type { LabEvent } from '../../shared/model/event.ts';
import { tokenPattern } from '../secrets/is-secret.ts';
import { maskPasswords } from '../secrets/mask-passwords.ts';

/** Characters of a command that an event keeps. A pasted script can have thousands. */
const longest = 200;

/** The event for a command that was entered in a terminal, with its tokens and passwords masked. */
export function commandEvent(node: string, text: string): Omit<LabEvent, 'timestamp'> {
  const masked = maskPasswords(text.replaceAll(tokenPattern, '••••')).trim();
  const command = masked.length > longest ? `${masked.slice(0, longest)}…` : masked;
  return { type: 'terminal', action: 'command', actor_id: node, actor_name: node, attributes: { command } };
}
