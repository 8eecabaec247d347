import type { Page } from '@playwright/test';
import { expect, test, useApp } from './app.ts';
import { expectAccessible } from './axe.ts';

const app = useApp();

const wrong = `---
title: Break a leader
minutes: 3
recipe: ovn-raft
---

## Kill node-1

\`\`\`bash quorate
quorate kill $lab node-1
\`\`\`

- [ ] node-1 is down \`node.node-1.state = stopped\`
`;
const right = wrong.replace('`node.node-1', '`nodes.node-1');

/** Writes a file that the page can read with a handle, as those from the system's dialog. */
const write = (page: Page, text: string) =>
  page.evaluate(async (content) => {
    const folder = await navigator.storage.getDirectory();
    const handle = await folder.getFileHandle('break-a-leader.md', { create: true });
    const stream = await handle.createWritable();
    await stream.write(content);
    await stream.close();
    Object.assign(window, { showOpenFilePicker: () => Promise.resolve([handle]) });
  }, text);

test('a file shows its mistakes until they are corrected, then what it can run @browser', async ({ page }) => {
  await app.open(page);
  await write(page, wrong);
  await page.getByRole('region', { name: 'Learn' }).getByRole('button', { name: 'Open file' }).click();
  const mistakes = page.getByRole('dialog', { name: 'break-a-leader.md' });
  await expect(mistakes).toContainText('Line 13:');
  await expect(mistakes.getByRole('button', { name: 'Start the walkthrough' })).toBeDisabled();
  await expectAccessible(page, 'the mistakes of a walkthrough');
  await write(page, right);
  const question = page.getByRole('dialog', { name: 'Start "Break a leader"?' });
  await expect(question).toContainText('quorate kill $lab node-1');
  await expect(question).not.toContainText('Line 13:');
  await expectAccessible(page, 'what a walkthrough can run');
  await question.getByRole('button', { name: 'Cancel' }).click();
  await expect(question).toHaveCount(0);
});

/** Drops a file on the window. */
async function drop(page: Page, name: string, text: string): Promise<void> {
  const dataTransfer = await page.evaluateHandle(
    ([fileName, content]) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([content ?? ''], fileName ?? ''));
      return transfer;
    },
    [name, text],
  );
  await page.dispatchEvent('body', 'dragover', { dataTransfer });
  await expect(page.getByText('Drop a lab file, a walkthrough')).toBeVisible();
  await page.dispatchEvent('body', 'drop', { dataTransfer });
}

test('a dropped walkthrough or lab file is opened @browser', async ({ page }) => {
  await app.open(page);
  await drop(page, 'dropped.md', right);
  await page.getByRole('dialog', { name: 'Start "Break a leader"?' }).getByRole('button', { name: 'Cancel' }).click();
  await drop(page, 'lab.yaml', 'recipe: ovn-raft\nnodes: 3\n');
  await expect(page.getByRole('dialog')).toContainText('lab.yaml');
});
