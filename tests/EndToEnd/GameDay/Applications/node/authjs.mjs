// Auth.js with its users and sessions in the unstorage adapter. The user logs in with a link that is sent by mail.
import { Auth, skipCSRFCheck } from '@auth/core';
import { UnstorageAdapter } from '@auth/unstorage-adapter';
import { createStorage } from 'unstorage';
import redisDriver from 'unstorage/drivers/redis';
import { delaySlowPages, origin, secret, serve, store, withLateSave } from './site.mjs';

const storage = createStorage({ driver: redisDriver({ url: store }) });
const adapter = UnstorageAdapter({ ...storage, setItem: delaySlowPages(storage.setItem) });

function call(visit, path, { form, ...options } = {}) {
  const config = { adapter, secret, skipCSRFCheck, trustHost: true, basePath: '/auth', providers: [], ...options };
  const post = form && { method: 'POST', body: new URLSearchParams(form) };
  return visit.send((request) => Auth(request, config), new URL(path, `${origin}/auth/`), post);
}

const readUser = async (visit, options) => (await (await call(visit, 'session', options)).json())?.user.email.split('@')[0];

serve({
  '/': (visit) => readUser(visit),
  '/login': async (visit) => {
    let link;
    const providers = [{ id: 'mail', name: 'Mail', type: 'email', sendVerificationRequest: ({ url }) => void (link = url) }];
    await call(visit, 'signin/mail', { providers, form: { email: 'ada@example.org' } });
    await call(visit, link, { providers });
    return readUser(visit);
  },
  '/slow': (visit) => withLateSave(() => readUser(visit, { session: { updateAge: 0 } })), // by default, one page a day saves
  '/logout': (visit) => call(visit, 'signout', { form: {} }).then(() => readUser(visit)),
});
