// Better Auth with its sessions in @better-auth/redis-storage, and the defaults of both. Its users are in memory.
import { redisStorage } from '@better-auth/redis-storage';
import { betterAuth } from 'better-auth';
import { memoryAdapter } from 'better-auth/adapters/memory';
import { Redis } from 'ioredis';
import { delaySlowPages, origin, secret, serve, store, withLateSave } from './site.mjs';

const storage = redisStorage({ client: new Redis(store).on('error', console.error) });
const auth = betterAuth({
  baseURL: origin,
  secret,
  database: memoryAdapter({ user: [], account: [] }),
  secondaryStorage: { ...storage, set: delaySlowPages(storage.set) },
  session: { additionalFields: { theme: { type: 'string', required: false } } },
  databaseHooks: { user: { create: { before: (user) => ({ data: { ...user, id: user.name } }) } } }, // the tests ask for a user by name
  rateLimit: { enabled: false }, // all users of the game day have one address
  emailAndPassword: {
    enabled: true,
    autoSignIn: false,
    password: { hash: async (password) => password, verify: async ({ hash, password }) => hash === password }, // scrypt is slow
  },
});

const accountOf = (name) => ({ name, email: `${name}@example.org`, password: 'only for tests' });
for (const name of ['ada', 'bob']) await auth.api.signUpEmail({ body: accountOf(name) });

async function call(visit, path, body) {
  const post = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return (await visit.send(auth.handler, `${origin}/api/auth/${path}`, post)).json();
}

const readUser = async (visit) => (await call(visit, 'get-session'))?.user.name;
const press = (path, body) => (visit) => call(visit, path, body).then(() => readUser(visit));

serve({
  '/': readUser,
  '/login': async (visit, name) => (await call(visit, 'sign-in/email', accountOf(name))).user.name,
  '/slow': (visit) => withLateSave(() => press('update-session', { theme: 'dark' })(visit)),
  '/logout': press('sign-out', {}),
  '/revoke-others': press('revoke-other-sessions', {}),
});
