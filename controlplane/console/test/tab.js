// SPDX-License-Identifier: Apache-2.0
// A browser tab that collects errors, and checks and photographs pages.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import axe from 'axe-core';
import { layoutFaults } from './layout.js';

const DESKTOP = { width: 1280, height: 860 };
const PHONE = { width: 360, height: 740 };

/** A program and its arguments, in which a shell finds no syntax. */
const SHELL_LINE = /^(clusterctl|redis-cli|helm)( ([\w@%+=:,./-]|'[^']*'|\\'|\$(?='))+)+$/;

export class Tab {
  /** @type {string[]} */
  errors = [];

  /** @param {import('playwright-core').Page} page @param {string | undefined} pictures */
  constructor(page, pictures) {
    this.page = page;
    this.pictures = pictures;
    page.setDefaultTimeout(60_000);
    page.on('console', (message) => message.type() === 'error' && this.errors.push(`${message.text()} ${message.location().url}`));
    page.on('pageerror', (error) => this.errors.push(String(error.stack)));
    page.on('dialog', (dialog) => this.errors.push(`a script opened a dialog: ${dialog.message()}`));
  }

  /** @param {import('playwright-core').Browser} browser @param {string} [pictures] */
  static async open(browser, pictures) {
    return new Tab(await browser.newPage({ viewport: DESKTOP, ignoreHTTPSErrors: true }), pictures);
  }

  /** @param {string} url @param {string} token */
  async signIn(url, token) {
    await this.page.goto(url);
    await this.page.getByLabel('Token').fill(token);
    await this.page.keyboard.press('Enter');
    await this.see(/^Role: /);
  }

  /** Opens a page with the keyboard. @param {string} name */
  async go(name) {
    await this.page.getByRole('navigation').getByRole('link', { name }).press('Enter');
    await this.page.getByRole('heading', { level: 1, name }).waitFor();
  }

  /** @param {string} name */
  button = (name) => this.page.getByRole('button', { name, exact: true }).first();
  /** @param {string | RegExp} text */
  see = (text) => this.page.getByText(text).filter({ visible: true }).first().waitFor();

  /** Fails if something is off screen or a word is broken, on a phone or on a desktop. @param {string} name */
  async checkLayout(name) {
    const { page } = this;
    for (const size of [PHONE, DESKTOP]) {
      await page.setViewportSize(size);
      if (this.pictures && size === PHONE) await page.screenshot({ path: join(this.pictures, `${name}-phone.png`), fullPage: true });
      assert.deepEqual(await page.evaluate(layoutFaults), [], `${name}, ${size.width} px`);
    }
  }

  /** Checks the layout, runs axe-core in both themes, and fails on its serious findings and on any error so far. @param {string} name */
  async check(name) {
    const { page } = this;
    if (!(await page.evaluate('"axe" in window'))) await page.evaluate(axe.source);
    for (const theme of ['light', 'dark']) {
      if (this.pictures) await page.screenshot({ path: join(this.pictures, `${name}-${theme}.png`) });
      /** @type {axe.AxeResults} */
      const { violations } = await page.evaluate('axe.run({ resultTypes: ["violations"], preload: false })');
      const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
      assert.deepEqual(
        serious.map(({ id, nodes }) => `${id}: ${nodes[0]?.html} ${nodes[0]?.failureSummary}`),
        [],
        `${name}, ${theme}`,
      );
      await page.locator('aside button', { hasText: 'theme' }).dispatchEvent('click');
      await page.locator('aside button', { hasText: theme === 'light' ? 'Light theme' : 'Dark theme' }).waitFor();
    }
    await this.checkLayout(name);
    assert.deepEqual(this.errors, [], name);
    assert.equal(await page.locator('main img').count(), 0, 'a name has become markup');
    for (const line of await page.locator('.command').allTextContents())
      assert.match(line, SHELL_LINE, `${name}: a box with more than a command`);
    console.log(`ok ${name}`);
  }
}
