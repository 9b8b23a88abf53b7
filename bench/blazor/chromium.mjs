// Prints the kB that a tab with its own context adds to Chromium, and the µs of processor time of a click: chromium.mjs ADDRESS GRID
// The page clicks by itself, and only Chromium's processes count, so none of this is Playwright's.
import { readFileSync } from 'node:fs';
import { chromium } from 'playwright-core';

const [address, isGrid] = [process.argv[2], process.argv[3] === 'true'];
const [tabs, rounds] = [10, 20];
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM });
const session = await browser.newBrowserCDPSession();

/** @param {(entry: { id: number, cpuTime: number }) => number} read */
async function sum(read) {
  const { processInfo } = await session.send('SystemInfo.getProcessInfo');
  return processInfo.map(read).reduce((a, b) => a + b);
}

// Pages that processes share count once.
const memory = () => sum(({ id }) => 1.024 * Number(/^Pss: +(\d+)/m.exec(readFileSync(`/proc/${id}/smaps_rollup`, 'utf8'))?.[1]));
const processor = () => sum(({ cpuTime }) => cpuTime * 1e6);

/** Runs in the page. @param {string[][]} steps The text of each thing to click, and the text to wait for. */
async function click(steps) {
  for (const [text, until] of steps) {
    await new Promise(resolve => setTimeout(resolve, 500));
    const shown = new Promise(resolve => new MutationObserver((_, observer) => {
      if (document.body.textContent.includes(until)) resolve(observer.disconnect());
    }).observe(document.body, { subtree: true, childList: true, characterData: true }));
    [...document.querySelectorAll('button, [role=tab]')].find(one => (one.ariaLabel ?? one.textContent.trim()) === text).click();
    await shown;
  }
}

async function open() {
  const page = await (await browser.newContext()).newPage();
  await page.goto(`${address}/${isGrid ? '' : 'counter'}`);

  // Prerendered elements have no handlers.
  const isInteractive = () => [...document.querySelectorAll('button')].some(one => /_blazorEvents/.test(`${Object.keys(one)}`));
  await page.waitForFunction(isInteractive, null, { polling: 200, timeout: 120_000 });
  await page.evaluate(click, [isGrid ? ['Catalog', 'Article 001'] : ['Click me', 'Current count: 1']]);
  return page;
}

const pages = [];
let before = 0;
while (pages.length < tabs) {
  before = pages.length === tabs / 2 ? await memory() : before;
  pages.push(await open());
}
console.log(`memory ${Math.round((await memory() - before) / (tabs / 2))}`);

const paging = [['Next page', 'Article 026'], ['Previous page', 'Article 001']];
const steps = Array.from({ length: 2 * rounds }, (_, index) => isGrid ? paging[index % 2] : ['Click me', `Current count: ${index + 2}`]);
await Promise.all(pages.map(page => page.evaluate(click, steps.slice(0, rounds))));
before = await processor();
await Promise.all(pages.map(page => page.evaluate(click, steps.slice(rounds))));
console.log(`click ${Math.round((await processor() - before) / (tabs * rounds))}`);
await browser.close();
