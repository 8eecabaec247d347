import type { Locator, Page } from '@playwright/test';

/**
 * Drags files or folders of this machine over an element, as from a file manager. Playwright itself cannot drag
 * folders.
 */
export async function dragOver(
  page: Page,
  target: Locator,
  files: readonly string[],
): Promise<{ drop(): Promise<void> }> {
  const box = await target.boundingBox();
  if (box === null) throw new Error('The target is not visible.');
  const session = await page.context().newCDPSession(page);
  const send = async (type: 'dragEnter' | 'dragOver' | 'drop') =>
    void (await session.send('Input.dispatchDragEvent', {
      type,
      x: box.x + box.width / 2,
      y: box.y + box.height / 2,
      data: { items: [], files: [...files], dragOperationsMask: 1 },
    }));
  await send('dragEnter');
  await send('dragOver');
  return { drop: () => send('drop') };
}
