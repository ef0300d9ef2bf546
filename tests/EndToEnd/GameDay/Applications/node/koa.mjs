// Koa with koa-redis. Its sessions are those of koa-session, or with SETUP=generic those of koa-generic-session.
import Koa from 'koa';
import genericSession from 'koa-generic-session';
import redisStore from 'koa-redis';
import session from 'koa-session';
import { host, page, port, secret, store, waitAtGate } from './site.mjs';

const app = new Koa({ keys: [secret] });
const options = { store: redisStore({ url: store }) };
app.use(process.env.SETUP === 'generic' ? genericSession(options) : session(options, app));
app.use(async (context) => {
  if (context.path === '/login') {
    context.session.user = 'ada';
  } else if (context.path === '/slow') {
    context.session.slow = Date.now();
    await waitAtGate();
  } else if (context.path === '/logout') {
    context.session = null;
  }

  context.body = page(context.session?.user);
});
app.listen(port, host);
