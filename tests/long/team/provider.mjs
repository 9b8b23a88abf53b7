// oidc-provider with its own login pages: node provider.mjs PORT CALLBACK
// @ts-expect-error The script of this part installs it.
import Provider from 'oidc-provider';

const [port, callback] = process.argv.slice(2);
new Provider(`http://127.0.0.1:${port}`, {
  clients: [
    { client_id: 'load', client_secret: 'web-secret', redirect_uris: [callback], token_endpoint_auth_method: 'client_secret_post' },
    { client_id: 'shop-ci', client_secret: 'ci-secret', grant_types: ['client_credentials'], response_types: [], redirect_uris: [] },
  ],
  // The user 'shop-ada' has the role 'shop'.
  findAccount: (/** @type {unknown} */ _, /** @type {string} */ sub) =>
    ({ accountId: sub, claims: () => ({ sub, roles: [sub.split('-')[0]] }) }),
  claims: { openid: ['sub', 'roles'] },
  conformIdTokenClaims: false,
  features: {
    clientCredentials: { enabled: true },
    resourceIndicators: {
      defaultResource: (/** @type {any} */ context) => context.path === '/token' ? 'https://load.example' : undefined,
      getResourceServerInfo: () => ({ scope: '', audience: 'load', accessTokenFormat: 'jwt' }),
    },
  },
}).listen(Number(port), '127.0.0.1');
