import { expect, type Locator, type Page } from '@playwright/test';

/**
 * The page object for a lab's screen in end-to-end tests. It locates elements by their visible or accessible names, as
 * a user would.
 */
export class LabPage {
  readonly strip: Locator;
  readonly verdict: Locator;
  readonly side: Locator;
  readonly recorder: Locator;
  readonly dock: Locator;
  readonly incident: Locator;

  constructor(readonly page: Page) {
    this.strip = page.getByRole('region', { name: 'Quorum' });
    this.verdict = this.strip.getByRole('heading', { level: 1 });
    this.side = page.getByRole('complementary');
    this.recorder = page.getByRole('region', { name: 'Flight recorder' });
    this.dock = page.getByRole('region', { name: 'Recorder, terminals, logs' });
    this.incident = page.getByRole('region', { name: 'Incident' });
  }

  /** The card of a node. Its accessible name contains its state and roles. */
  node(name: string): Locator {
    return this.page.locator(`[data-node="${name}"]`);
  }

  /** Returns a database's cell in the quorum strip. @param title e.g. `OVN Northbound` */
  cell(title: string): Locator {
    return this.strip.getByRole('button', { name: title });
  }

  /** Waits until the lab is shown and healthy. */
  async ready(timeout = 60_000): Promise<void> {
    await expect(this.verdict).toHaveText('Can lose any 1 node', { timeout });
  }

  /** Shows a node in the side panel. */
  async select(node: string): Promise<void> {
    await this.node(node).click({ position: { x: 6, y: 6 } });
    await expect(this.side.getByRole('heading', { level: 2, name: node })).toBeVisible();
  }

  /** Selects an item of the Break menu of a node, e.g. `Pause`. Returns the confirmation. */
  async breakNode(node: string, action: string): Promise<Locator> {
    await this.select(node);
    await this.side.getByRole('button', { name: `Break ${node}` }).click();
    await this.page.getByRole('menuitem', { name: `${action}…` }).click();
    return this.page.getByRole('dialog', { name: node });
  }

  /** Starts a drill that kills a node. @param restore whether it brings the node back */
  async drill(node: string, restore: boolean): Promise<void> {
    const sheet = await this.test('Drill');
    await sheet.getByRole('combobox', { name: 'Node' }).selectOption(node);
    await sheet.getByRole('checkbox').setChecked(restore);
    await sheet.getByRole('button', { name: 'Run the drill' }).click();
  }

  /** Opens the Test sheet. */
  async test(kind: 'Drill' | 'Proof' | 'Experiment'): Promise<Locator> {
    await this.page.getByRole('button', { name: 'Test…' }).click();
    const sheet = this.page.getByRole('dialog', { name: /^Test / });
    await sheet.getByRole('radio', { name: `${kind}:` }).check();
    return sheet;
  }

  /** Opens the Break menu. */
  async openBreak(): Promise<void> {
    await this.page.getByRole('banner').getByRole('button', { name: 'Break', exact: true }).click();
  }

  /** Shows the lab as a whole in the side panel. */
  async showRecipe(): Promise<void> {
    await this.page.getByTitle(/^Show the recipe/).click();
  }

  /** Opens the recipe's actions for the whole lab. */
  async openActions(): Promise<void> {
    await this.page
      .getByRole('banner')
      .getByRole('button', { name: /^More about/ })
      .click();
    await this.page.getByRole('menuitem', { name: 'Actions' }).click();
  }

  /** Expands the incident's "Other ways" or "Risky ways" section of remedies, unless it is already open. */
  async showWays(title: 'Other ways' | 'Risky ways'): Promise<Locator> {
    const ways = this.incident.locator('details', { has: this.page.locator('summary', { hasText: title }) });
    if ((await ways.getAttribute('open', { timeout: 90_000 })) === null) await ways.locator('summary').click();
    return ways;
  }

  /** Confirms with the button after `Cancel`. */
  async agree(question: Locator): Promise<void> {
    await question.getByRole('button').last().click();
  }

  /** Selects an item of the menu of the whole lab. */
  async ofLab(action: string): Promise<void> {
    await this.page.keyboard.press('Escape');
    await this.page
      .getByRole('banner')
      .getByRole('button', { name: /^More about/ })
      .click();
    await this.page.getByRole('menuitem', { name: action }).click();
  }

  /** The shell of a tab, e.g. `node-1`. */
  shell(tab: string): Shell {
    return new Shell(this.page, this.dock.getByRole('tabpanel', { name: new RegExp(`^${tab}`) }));
  }

  /** Opens the first shell on a node with a double click, and waits for its prompt. */
  async openShell(node: string): Promise<Shell> {
    await this.node(node).dblclick({ position: { x: 6, y: 6 } });
    const shell = this.shell(node);
    await shell.says(/[#$] *$/);
    return shell;
  }
}

/** A terminal on the page. */
export class Shell {
  readonly rows: Locator;

  constructor(
    private readonly page: Page,
    readonly panel: Locator,
  ) {
    this.rows = panel.locator('.xterm-rows');
  }

  /** Types a line and presses Enter. */
  async type(line: string): Promise<void> {
    await this.panel.locator('.xterm-helper-textarea').focus();
    await this.page.keyboard.type(line);
    await this.page.keyboard.press('Enter');
  }

  /** Waits until this text is on its screen. */
  async says(words: string | RegExp): Promise<void> {
    await expect(this.rows).toContainText(words, { timeout: 30_000 });
  }

  /**
   * Runs a command and returns its output, which must be short. The typed line itself is not mistaken for the output.
   */
  async ask(command: string): Promise<string> {
    const mark = Math.floor(Math.random() * 0xffffff).toString(16);
    await this.type(`echo ${mark.slice(0, 2)}""${mark.slice(2)}=$(${command})=`);
    const found = new RegExp(`${mark}=([^=]*)=`);
    await this.says(found);
    return found.exec((await this.rows.innerText()).replace(/\n/g, ''))?.[1]?.trim() ?? '';
  }

  /** The middle of the last occurrence of a text on its screen, in pixels of the page. */
  async placeOf(words: string): Promise<{ x: number; y: number }> {
    const box = await this.rows.getByText(words).last().boundingBox();
    if (box === null) throw new Error(`"${words}" is not on the screen`);
    return { x: box.x + Math.min(box.width, words.length * 7) / 2, y: box.y + box.height / 2 };
  }
}
