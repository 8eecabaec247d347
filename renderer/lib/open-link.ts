import type { Shell } from './shell.svelte.ts';
import { words } from './words.ts';

/** Opens a web page in a new tab, after a confirmation. Ignores links that are not safe to open. */
export async function openLink({ questions }: Shell, url: string): Promise<void> {
  if (!isWebLink(url)) return;
  const { openLinkQuestion: title, openLinkConfirm: confirmTitle, cancel: cancelTitle } = words.common;
  if (await questions.confirm({ title, lead: url, cancelTitle, confirmTitle }))
    window.open(url, '_blank', 'noopener,noreferrer');
}

/** Whether a link is safe to open. */
export function isWebLink(uri: string): boolean {
  return URL.canParse(uri) && ['http:', 'https:'].includes(new URL(uri).protocol);
}
