// A single-page application with its API, and oidc-provider, which requires PKCE. Their ports are the arguments.
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json, text } from 'node:stream/consumers';
import Provider from 'oidc-provider';

const ports = process.argv.slice(2);
const [origin, issuer] = ports.map(port => `http://127.0.0.1:${port}`);
const accounts = readFileSync('users.csv', 'utf8').split('\n');
const notes = [];
const keys = new Set();

/** @param {string} path */
const read = path => readFileSync(new URL(path, import.meta.url), 'utf8');

const provider = new Provider(issuer, {
  clients: [{ client_id: 'notes', redirect_uris: [`${origin}/callback`], token_endpoint_auth_method: 'none' }],
  clientBasedCORS: () => true,
  features: { devInteractions: { enabled: false } },
});

createServer(async (request, response) => {
  if (!request.url.startsWith('/interaction/')) return provider.callback()(request, response);
  const form = new URLSearchParams(await text(request));
  const accountId = form.get('name');
  if (!accounts.includes(`${accountId},${form.get('password')}`)) {
    return response.setHeader('Content-Type', 'text/html').end(`<!doctype html><p>${accountId ? 'The password is wrong.' : ''}</p>
      <form method=post><label>Name <input name=name></label> <label>Password <input name=password type=password></label>
      <button>Log in</button></form>`);
  }
  const grant = new provider.Grant({ accountId, clientId: 'notes' });
  grant.addOIDCScope('openid');
  await provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } })
    .catch(() => response.writeHead(400).end());
}).listen(ports[1], '127.0.0.1');

/** @param {import('node:http').IncomingMessage} request @returns {Promise<[number, object]>} */
async function answer(request) {
  const owner = (await provider.AccessToken.find(request.headers.authorization?.slice('Bearer '.length)))?.accountId;
  if (!owner) return [401, {}];
  const folderId = accounts.findIndex(account => account.startsWith(`${owner},`));
  const own = notes.filter(note => note.owner === owner);
  if (request.method === 'GET') return [200, request.url === '/api/me' ? { name: owner, folder: { id: folderId } } : own];

  // Refusals have the status 200, which is the hard case for a test.
  const body = await json(request);
  if (keys.has(request.headers['idempotency-key'])) return [200, { error: 'Already done.' }];
  keys.add(request.headers['idempotency-key']);
  if (request.method === 'POST') {
    if (body.folderId !== folderId) return [200, { error: 'No such folder.' }];
    notes.push({ id: notes.length + 1, owner, title: body.title, version: randomUUID() });
    return [200, notes.at(-1)];
  }

  const note = own.find(each => request.url === `/api/notes/${each.id}` && each.version === body.version && !each.pinned);
  if (!note) return [200, { error: 'No such note.' }];
  appendFileSync(`notes/${owner}`, `${note.title}\n`);
  return [200, Object.assign(note, { pinned: true, version: randomUUID() })];
}

createServer(async (request, response) => {
  if (request.url.startsWith('/api/')) {
    const [status, body] = await answer(request);
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
  } else if (request.url.endsWith('.js')) {
    response.setHeader('Content-Type', 'text/javascript').end(read('../node_modules/oidc-client-ts/dist/browser/oidc-client-ts.min.js'));
  } else {
    response.setHeader('Content-Type', 'text/html').end(read('index.html').replace('@ISSUER@', issuer));
  }
}).listen(ports[0], '127.0.0.1');
