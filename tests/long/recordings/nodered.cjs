/** @param {string} username */
const users = async username => ({ username, permissions: '*' });

module.exports = {
  uiHost: '127.0.0.1',
  adminAuth: {
    type: 'credentials',
    users,
    authenticate: async (name, password) => (password === process.env.PASSWORD ? users(name) : null),
  },
  editorTheme: { tours: false },
  externalModules: { palette: { allowInstall: false } },
  httpAdminMiddleware(request, response, next) {
    response.on('finish', () => console.log(request.user?.username, request.originalUrl));
    next();
  },
};
