// Acts as the person in the window that 'orca record' has opened.
//   node person.mjs PORT APP NAME PASSWORD close|stay
import { chromium } from 'playwright-core';

const [port, app, name, password, end] = process.argv.slice(2);
const browser = await chromium.connectOverCDP(`http://127.0.0.1:${port}`);
const page = browser.contexts()[0].pages()[0];
page.setDefaultTimeout(240_000);
const title = 'Groceries';

/** @param {string} selector */
const find = selector => page.locator(selector).filter({ visible: true }).first();

/** @param {string} selector */
async function click(selector) {
  await find(selector).waitFor();
  await page.waitForLoadState();
  await find(selector).click();
}

/** @param {string} selector @param {string} text */
async function type(selector, text) {
  await click(selector);
  await page.keyboard.type(text);
}

/** @param {string} nameField */
async function logIn(nameField) {
  await find(nameField).fill(name);
  await find('[type=password]').fill(password);
  await find('[type=password]').press('Enter');
}

/** @param {string} field @param {string} button */
async function save(field, button = 'text="Save"') {
  await type(field, title);
  await click(button);
  await find(`text=${title}`).waitFor();
}

const visits = {
  async django() {
    await logIn('[name=username]');
    await click('.model-group .addlink');
    await save('[name=name]');
  },
  async gitea() {
    await click('text=Sign In');
    await logIn('[name=user_name]');
    await click('a[href$="/repo/create"]');
    await save('[name=repo_name]', 'button:has-text("Create Repository")');
    await click(`a[href$="${title}/issues"]`);
    await click('text=New Issue');
    await type('[name=title]', 'Buy more tea');
    await click('button:has-text("Create Issue")');
    await page.waitForURL('**/issues/1');
  },
  async identity() {
    await logIn('[name="Input.Email"]');
    await save('[name=Title]');
    await click('text=Logout');
    await find('text=Register').waitFor();
  },
  async webforms() {
    await logIn('[type=text]');
    await save('[name=NewTitle]');
    await click('text=Select');
    await find('text=Selected:').waitFor();
  },
  async openiddict() {
    await logIn('[name=name]');
    await save('[name=title]');
  },
  async wordpress() {
    await logIn('[name=log]');
    await click('.page-title-action');
    await click('[aria-label="Close dialog"], .components-guide [aria-label=Close]');
    await type('[aria-label="Add title"]', title);
    await page.keyboard.type('\nTea and milk');
    await click('.editor-post-publish-panel__toggle');
    await click('.editor-post-publish-panel .editor-post-publish-button');
    await find('text=is now live').waitFor();
  },
  async spa() {
    await click('text=Sign in');
    await logIn('[name=name]');
    await save('[name=title]');
    await click('text=Pin');
    await find('text=pinned').waitFor();
  },
  async htmx() {
    await logIn('[name=name]');
    await save('[name=title]');
    await click('text=Open');
    await type('[name=item]', 'Buy more tea');
    await click('text="Add"');
    await find('li:has-text("Buy more tea")').waitFor();
  },
  async dokuwiki() {
    await logIn('[name=u]');
    await find('text=Log Out').waitFor();
    await type('[name=q]', `${title}\n`);
    await click('#dokuwiki__content a.wikilink2');
    await type('[name=wikitext]', 'Tea and milk');
    await click('#edbtn__save');
    await find('p:has-text("Tea and milk")').waitFor();
  },
  async fossil() {
    await click('text=Login');
    await logIn('[name=u]');
    await find('text=Logout').waitFor();
    await click('text=Tickets');
    await click('text="New ticket"');
    await type('[name=title]', title);
    await type('[name=icomment]', 'Tea and milk');
    await click('[name=preview]');
    await click('[name=submit]');
    await page.waitForURL('**/tktview/*');
  },
  async mudblazor() {
    await logIn('[name=name]');

    // Rows that are fetched show that the page is interactive.
    while (!await find('text=Article 001').isVisible()) {
      await click('text=Catalog');
      await page.waitForTimeout(1000);
    }
    await click('text=New order');
    await type('input[type=text]', title);
    await click('text=Express');
    await click('.mud-select .mud-input-control');
    await click('[role=option]:has-text("Coffee")');
    await type('.mud-picker input', '2031-05-17');
    await page.keyboard.press('Tab');
    await page.waitForTimeout(1000);
    await click('button:has-text("Save")');
    await click('button:has-text("Confirm")');
    await find(`text=Saved ${title}`).waitFor();
  },
  async radicale() {
    await logIn('[data-name=user]');
    await click('text=Create new');
    await save('[data-name=displayname]', 'button:has-text("Create")');
  },
  async mediawiki() {
    await click('#pt-login a');
    await logIn('[name=wpName]');
    await find('#pt-logout').waitFor();
    await type('[name=search]', `${title}\n`);
    await click('.mw-search-createlink a');
    await type('[name=wpTextbox1]', 'Tea and milk');
    await click('[name=wpSave]');
    await find('p:has-text("Tea and milk")').waitFor();
  },
  async adminer() {
    await logIn('[name="auth[username]"]');
    await click('a:text-is("shop")');
    await click('a:text-is("select")');
    await click('text=New item');
    await save('[name="fields[title]"]');
  },
  async nodered() {
    await logIn('#node-dialog-login-username');
    await find('text=Flow 1').waitFor();
    await click('#red-ui-header-button-sidemenu');
    await click('#menu-item-export');
    await click('#red-ui-clipboard-dialog-export-tabs >> text=Local');
    await find('#red-ui-clipboard-dialog-tab-library-name').clear();
    await type('#red-ui-clipboard-dialog-tab-library-name', title);
    await click('#red-ui-clipboard-dialog-export');
    await find('#red-ui-clipboard-dialog').waitFor({ state: 'hidden' });

    // Node-RED writes the file after its response, and no person is back in the menu at once.
    await page.waitForTimeout(2000);
    await click('#red-ui-header-button-sidemenu');
    await click('#menu-item-import');
    await click('#red-ui-clipboard-dialog-import-tabs >> text=Local');
    await find(`text=${title}`).waitFor();
  },
};

try {
  await visits[app]();
  await page.waitForLoadState();
} catch (error) {
  console.error(error, page.url(), await page.locator('body').ariaSnapshot());
  process.exitCode = 1;
}
if (end === 'close') await page.close();
process.exit();
