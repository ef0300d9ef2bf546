// Fastify with @fastify/session, connect-redis and node-redis. All have their defaults, but the cookie needs no TLS.
// With SETUP=older, it has @fastify/session 11.1.3, the last release that takes connect-redis as it is.
import cookie from '@fastify/cookie';
import forms from '@fastify/formbody';
import session from '@fastify/session';
import { RedisStore } from 'connect-redis';
import Fastify from 'fastify';
import olderSession from 'fastify-session-before-cas';
import { createClient } from 'redis';
import { host, page, port, secret, store, waitAtGate } from './site.mjs';

const client = await createClient({ url: store }).on('error', console.error).connect();

/** Later releases save an existing session only through this method, which the application has to supply. */
class ComparingStore extends RedisStore {
  compareAndSet(id, generation, value, done) {
    const save = async () => {
      const stored = await this.get(id);
      const options = { condition: 'XX', expiration: { type: 'EX', value: this.ttl } };
      const isCurrent = stored?.__fastifySessionMetadata.generation === generation;
      if (!isCurrent || !(await client.set(this.prefix + id, JSON.stringify(value), options))) {
        throw Object.assign(new Error('The session has ended.'), { code: 'ENOENT' });
      }
    };
    save().then(() => done(), done);
  }
}

const [plugin, Store] = process.env.SETUP === 'older' ? [olderSession, RedisStore] : [session, ComparingStore];
const app = Fastify();
app.register(forms);
app.register(cookie);
app.register(plugin, { secret, store: new Store({ client }), cookie: { secure: false } });
app.get('/', async (request) => page(request.session.user));
app.post('/login', async (request) => page((request.session.user = request.body.user)));
app.post('/slow', async (request) => {
  request.session.slow = Date.now();
  await waitAtGate();
  return page(request.session.user);
});
app.post('/logout', async (request) => page(await request.session.destroy()));
await app.listen({ host, port });
