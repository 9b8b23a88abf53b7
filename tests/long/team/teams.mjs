// Uses two replicas of samples/WebHost as the team 'billing', whose quota is 20/s: node teams.mjs CHROMIUM STEP DASHBOARD PORT PORT
import assert from 'node:assert/strict';
import { chromium } from 'playwright-core';

const [executablePath, step, dashboard, ...ports] = process.argv.slice(2);
const replicas = ports.map(port => `http://127.0.0.1:${port}/load/`);
const browser = await chromium.launch({ executablePath, args: ['--disable-background-networking'] });
const context = await browser.newContext();
context.setDefaultTimeout(120_000);

// The provider's pages name a font on the internet.
await context.route(url => url.hostname !== '127.0.0.1', route => route.abort());
const page = await context.newPage();

const signInAtProvider = async () => {
  await page.fill('[name=login]', 'billing-ada');
  await page.fill('[name=password]', 'any');
  await page.click('[type=submit]');
  await page.click('text=Continue');
  assert.equal(await page.textContent('#user'), 'billing-ada');
};

const signInWithToken = async () => {
  await page.locator('[name=token]').first().evaluate(button => button.setAttribute('value', 'the-token-of-team-billing'));
  await page.click('[name=token]');
  assert.equal(await page.textContent('#user'), 'billing');
};

/** @type {(selector: string, name: string) => Promise<(string | null)[]>} */
const listAttributes = (selector, name) => page.locator(selector).evaluateAll((all, name) => all.map(one => one.getAttribute(name)), name);

/** @type {(load: string) => Promise<void>} */
const pressStart = async load => {
  await page.goto(dashboard);
  await page.click('text=Start a run');
  await page.click('#start-more summary');
  for (const [field, value] of Object.entries({ package: 'Acme.Visits', environment: 'billing', load, for: '9m', set: 'joinTimeout=9m' })) {
    await page.fill(`#start-${field}`, value);
  }
  await page.click('#start .primary');
};

const stop = async () => {
  await page.click('#ask-stop');
  await page.fill('#reason', 'enough');
  await page.click('#stop .danger');
  await page.waitForSelector('text=Run again');
  assert.match(await page.innerText('h1'), /stopped( before it started)? by billing-ada: enough/);
};

/** @type {(home: string, count: number) => Promise<string[]>} Opens a list once it has so many runs, and returns their addresses. */
const listRuns = async (home, count) => {
  await page.goto(home);
  await page.waitForFunction(count => document.querySelectorAll('#past tbody th a').length === count, count);
  return (await listAttributes('#past tbody th a', 'href')).map(String);
};

/** @type {(signIn: () => Promise<void>) => Promise<void>} A link on another site leads to its run, with and without a sign-in. */
const followLink = async signIn => {
  const run = new URL((await listAttributes('#past tbody th a', 'href'))[0] ?? '', dashboard).href;
  await context.route('http://chat.test/', route => route.fulfill({ contentType: 'text/html', body: `<a href="${run}">the run</a>` }));
  for (const isSignedIn of [true, false]) {
    if (!isSignedIn) await context.clearCookies();
    await page.goto('http://chat.test/');
    await page.click('a');
    if (!isSignedIn) await signIn();
    await page.waitForSelector('text=Run again');
    assert.equal(page.url(), run);
  }
};

/** @type {Record<string, () => Promise<void>>} */
const steps = {
  async start() {
    await page.click('text=Start a run');
    await page.waitForSelector('#start-package-choices option', { state: 'attached' });
    assert.deepEqual(await page.locator('#start-package-choices option').allTextContents(), ['Acme.Visits']);
    await page.fill('#start-package', 'Acme.Visits');
    await page.click('#start .primary');
    await page.waitForSelector('#start-environment:focus');
    assert.match(await page.innerText('#start-environment-note'), /has no target without an environment. You can use billing\./);
    assert.deepEqual(await page.locator('#start-environment-choices option').allTextContents(), ['billing']);

    await pressStart('2 users');
    await page.waitForSelector('#start-form-note.failed:has-text("Users without a pace")');
    await pressStart('12/s');
    await page.waitForSelector('#new-load');
    const running = page.url();
    await pressStart('12/s');
    await page.waitForSelector('#start-form-note.failed:has-text("billing may have 20/s")');
    await pressStart('8/s');
    await page.waitForSelector('#ask-stop');
    const waiting = page.url();
    await page.goto(running);
    await page.fill('#new-load', '13/s');
    await page.keyboard.press('Enter');
    await page.waitForSelector('#new-load-note.failed:has-text("billing may have 20/s")');

    await page.goto(waiting);
    const before = Date.now();
    await stop();
    for (const replica of replicas) {
      await listRuns(replica, 1);
      const [time] = await listAttributes('#past time', 'datetime');
      assert.ok(Date.parse(time ?? '') >= before, `${replica} shows ${time}`);
    }
  },

  async read() {
    await page.click('a.going');
    await stop();
    for (const [i, replica] of replicas.entries()) {
      const runs = await listRuns(replica, 2);
      for (const box of await page.locator('#past input').all()) await box.check();
      const [comparison] = await listAttributes('#tray a', 'href');
      for (const path of [...runs, comparison ?? '']) {
        for (const home of [replicas[1 - i], dashboard, dashboard]) {
          assert.equal((await page.goto(new URL(path, home).href))?.status(), 200, `${path} of ${replica} at ${home}`);
          await page.waitForSelector('text=/Run again|Run more of this/');
        }
      }
    }
    await listRuns(dashboard, 2);
    await followLink(signInAtProvider);
  },

  async delete() {
    await listRuns(dashboard, 2);
    await page.click('#past tbody th a');
    await page.click('#ask-delete');
    await page.click('#delete .danger');
    await page.waitForSelector('#history');
    for (const replica of replicas) await listRuns(replica, 1);
  },

  async token() {
    await listRuns(dashboard, 1);
    await followLink(signInWithToken);
  },
};

await page.goto(dashboard);
await (step === 'token' ? signInWithToken : signInAtProvider)();
await steps[step]();
await browser.close();
