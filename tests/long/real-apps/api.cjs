// json-server with log-ins. Posts need a token, which lasts 4 s, and a PATCH takes 300 ms. Usage: node api.cjs PORT
const settings = require("json-server-auth/dist/constants");
settings.JWT_EXPIRES_IN = "4s";
settings.SALT_LENGTH = 4; // A cheap hash, so that the log-in is quick on a busy machine too.
const auth = require("json-server-auth");
const jsonServer = require("json-server");

/**
 * @param {{ method: string }} request
 * @param {unknown} _response
 * @param {() => void} next
 */
function delayPatch(request, _response, next) {
  setTimeout(next, request.method === "PATCH" ? 300 : 0);
}

const router = jsonServer.router({ users: [], tags: [{ id: 1 }], posts: [{ id: 1 }, { id: 2 }, { id: 3 }] });
const app = jsonServer.create();
app.db = router.db;
app.use(auth.rewriter({ posts: 660 }), auth, delayPatch, router);
app.listen(Number(process.argv[2]), "127.0.0.1");
