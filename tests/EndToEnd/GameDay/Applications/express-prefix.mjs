// Express as in express.mjs, but with a prefix of its own. Its counter of failed logins and its cache have that prefix too.
import { hash } from 'node:crypto';
import { connect } from 'node:net';
import express from 'express';
import session from 'express-session';
import { RedisStore } from 'connect-redis';
import { createClient } from 'redis';

const client = createClient({ url: `redis://${process.env.STORE_LOGIN}${process.env.STORE}` });
client.on('error', console.error); // node-redis requires a listener
await client.connect();

const prefix = 'myapp:';
const failedLogins = `${prefix}failed_logins_for_user_17`;
const cartOf = (user) => prefix + hash('sha256', user, 'base64url').slice(0, 32); // has the form of a session's key
const readCart = async (user) => JSON.parse(await client.get(cartOf(user))) ?? { user, items: 0 };
const page = async ({ user }) => (user ? `Hello, ${user}. Items in your cart: ${(await readCart(user)).items}.` : 'Log in');

const app = express();
app.use(session({ store: new RedisStore({ client, prefix }), secret: 'only for tests', resave: false, saveUninitialized: false }));
app.get('/', async (request, response) => response.send(await page(request.session)));
app.post('/login', express.urlencoded(), async (request, response) => {
  await client.del(failedLogins);
  request.session.user = request.body.user;
  response.send(await page(request.session));
});
app.post('/wrong-password', async (request, response) => response.sendStatus((await client.incr(failedLogins)) > 3 ? 429 : 401));
app.post('/add', async (request, response) => {
  const { user, items } = await readCart(request.session.user);
  await client.setEx(cartOf(user), 3600, JSON.stringify({ user, items: items + 1 }));
  response.send(await page(request.session));
});
app.post('/slow', (request, response) => {
  request.session.slow = Date.now();
  connect(process.env.GATE, '127.0.0.1').resume().on('close', async () => response.send(await page(request.session))); // when the test hangs up
});
app.post('/logout', async (request, response, next) => {
  if (request.session.user) await client.del(cartOf(request.session.user));
  request.session.destroy((error) => (error ? next(error) : response.send('Log in')));
});

const [host, port] = process.argv[2].split(':');
app.listen(port, host);
