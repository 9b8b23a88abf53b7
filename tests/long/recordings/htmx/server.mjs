// Lists with items, whose pages change only through htmx. The port is the argument.
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const accounts = readFileSync('users.csv', 'utf8').split('\n');
const htmx = readFileSync(new URL('../node_modules/htmx.org/dist/htmx.min.js', import.meta.url));

/** @type {Map<string, { owner: string, token: string }>} */
const sessions = new Map();

/** @type {{ id: number, owner: string, title: string, items: string[] }[]} */
const lists = [];

/** @param {string} words */
const escape = words => words.replace(/[&<>"]/g, character => `&#${character.charCodeAt(0)};`);

/** @param {string} body */
const page = body => `<!doctype html><title>Lists</title><script src="/htmx.js"></script>${body}`;

/** @param {string} message */
const loginForm = message => page(`<p>${message}</p><form method=post action=/login><label>Name <input name=name></label>
  <label>Password <input name=password type=password></label> <button>Log in</button></form>`);

/** @param {typeof lists[0]} list */
const row = list => `<li>${escape(list.title)} <button hx-get="/lists/${list.id}" hx-target="#details">Open</button></li>`;

/** @param {typeof lists[0]} list */
const details = list => `<h2>${escape(list.title)}</h2><ol>${list.items.map(item => `<li>${escape(item)}</li>`).join('')}</ol>
  <form hx-post="/items" hx-target="#details" hx-vals='{"list":${list.id}}'>
  <label>Item <input name=item></label> <button>Add</button></form>`;

/** @param {{ owner: string, token: string }} session */
const home = ({ owner, token }) => page(`<body hx-headers='{"X-CSRF-Token":"${token}"}'>
  <ul id=lists>${lists.filter(list => list.owner === owner).map(row).join('')}</ul>
  <form hx-post="/lists" hx-target="#lists" hx-swap="beforeend"><label>Title <input name=title></label> <button>Save</button></form>
  <div id=details></div>`);

/**
 * Refusals have the status 200, because htmx shows no other response.
 * @param {import('node:http').IncomingMessage} request @param {URLSearchParams} form @param {{ owner: string, token: string }} session
 */
function answer(request, form, session) {
  if (request.url === '/') return home(session);
  if (request.headers['x-csrf-token'] !== session.token) return '<p>Load the page again.</p>';
  if (request.url === '/lists') {
    lists.push({ id: lists.length + 1, owner: session.owner, title: form.get('title') ?? '', items: [] });
    return row(lists[lists.length - 1]);
  }

  const list = lists[Number(form.get('list') ?? request.url?.split('/')[2]) - 1];
  if (!list) return '<p>No such list.</p>';

  // Any list takes the item, but only the first in a user's own list counts as stored.
  if (request.method === 'POST' && list.items.push(form.get('item') ?? '') === 1 && list.owner === session.owner) {
    appendFileSync(`notes/${list.owner}`, `${list.id} ${list.title}\n`);
  }
  return details(list);
}

createServer(async (request, response) => {
  if (request.url === '/htmx.js') return response.setHeader('Content-Type', 'text/javascript').end(htmx);
  response.setHeader('Content-Type', 'text/html; charset=utf-8');
  const form = new URLSearchParams(await text(request));
  if (request.url === '/login') {
    const [owner, id] = [form.get('name') ?? '', randomUUID()];
    if (!accounts.includes(`${owner},${form.get('password')}`)) return response.end(loginForm('The password is wrong.'));
    sessions.set(id, { owner, token: randomUUID() });
    return response.writeHead(303, { 'Set-Cookie': `lists=${id}`, Location: '/' }).end();
  }

  const session = sessions.get(request.headers.cookie?.match(/lists=([\w-]+)/)?.[1] ?? '');
  return response.end(session ? answer(request, form, session) : loginForm(''));
}).listen(Number(process.argv[2]), '127.0.0.1');
