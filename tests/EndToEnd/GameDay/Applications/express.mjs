// Express with express-session, connect-redis and node-redis, all with their defaults.
import { connect } from 'node:net';
import express from 'express';
import session from 'express-session';
import { RedisStore } from 'connect-redis';
import { createClient } from 'redis';

const client = createClient({ url: `redis://${process.env.STORE_LOGIN}${process.env.STORE}` });
client.on('error', console.error); // node-redis requires a listener
await client.connect();

const page = ({ user }) => (user ? `Hello, ${user}. Items in your cart: 0.` : 'Log in');

const app = express();
const secret = process.env.SECRET ?? 'only for tests';
app.use(session({ store: new RedisStore({ client }), secret, resave: false, saveUninitialized: false }));
app.get('/', (request, response) => response.send(page(request.session)));
app.post('/login', express.urlencoded(), (request, response) => {
  request.session.user = request.body.user;
  response.send(page(request.session));
});
app.post('/slow', (request, response) => {
  request.session.slow = Date.now();
  connect(process.env.GATE, '127.0.0.1').resume().on('close', () => response.send(page(request.session))); // when the test hangs up
});
app.post('/logout', (request, response, next) => {
  request.session.destroy((error) => (error ? next(error) : response.send(page({}))));
});

const [host, port] = process.argv[2].split(':');
app.listen(port, host);
