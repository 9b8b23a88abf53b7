// Cancels the start of a load.cs during its build, mistypes a parameter, and then runs it: node files.mjs CHROMIUM DASHBOARD
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

const [executablePath, dashboard] = process.argv.slice(2);
const browser = await chromium.launch({ executablePath, args: ['--disable-background-networking'] });
const page = await browser.newPage();
page.setDefaultTimeout(300_000);
await page.goto(dashboard);

await page.click('text=Start a run');
await page.selectOption('#start-file', 'load.cs');
await page.waitForSelector('text=Building load.cs');
await page.click('#start .primary');
await page.click('#start >> text=Cancel');

// Builds take turns, so the field appears only after the canceled start has had its package.
await page.click('text=Start a run');
await page.waitForSelector('#start-parameter-quantity');
for (const [typed, advice] of [['quantiy', "Did you mean 'quantity'?"], ['color', 'Correct its name.']]) {
  await page.fill('#start-parameters', `${typed}=3`);
  await page.click('#start .primary');
  await page.waitForSelector(`#start-parameters-note.failed:has-text("no parameter '${typed}'. ${advice}")`);
}

await page.fill('#start-parameters', '');
await page.fill('#start-parameter-quantity', '7');
await page.click('#start .primary');
await page.waitForSelector('text=Run again');
await page.click('nav a');
await page.waitForSelector('text=No run is in progress');
assert.equal(await page.locator('#past tbody tr').count(), 1);
await browser.close();
