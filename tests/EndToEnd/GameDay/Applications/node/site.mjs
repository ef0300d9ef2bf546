// What the applications of this folder share: the store's address, the page, and the gate at which a slow page waits.
import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';

export const store = `redis://${process.env.STORE_LOGIN}${process.env.STORE}`;
export const secret = 'only for tests, and long enough for each framework';
export const origin = `http://${process.argv[2]}`;
export const [host, port] = process.argv[2].split(':');

export const page = (user) => (user ? `Hello, ${user}. Items in your cart: 0.` : 'Log in');

/** Tells the test that a slow page has read its session, and waits until the test hangs up. */
export const waitAtGate = () => once(connect(process.env.GATE, '127.0.0.1').resume(), 'close');

const slowPages = new AsyncLocalStorage();

/** Runs a page whose first write waits at the gate. For frameworks that run no code of the page between their read and their save. */
export const withLateSave = (run) => slowPages.run({}, run);

/** Wraps the function with which a framework writes to its store. Only a page inside withLateSave waits. */
export const delaySlowPages = (write) => async (...values) => {
  const slow = slowPages.getStore();
  if (slow) await (slow.gate ??= waitAtGate());
  return write(...values);
};

/** The requests that one page makes to a framework's own routes, with the browser's cookies. */
class Visit {
  #cookies;
  #response;

  constructor(request, response) {
    this.#cookies = new Map(request.headers.cookie?.split('; ').map((cookie) => [cookie.split('=')[0], cookie]));
    this.#response = response;
  }

  cookie(name) {
    return this.#cookies.get(name)?.slice(name.length + 1);
  }

  /** Sends a request to handle(), and passes the cookies of its response on to the browser. */
  async send(handle, url, options = {}) {
    const headers = { cookie: [...this.#cookies.values()].join('; '), origin: new URL(url).origin, ...options.headers };
    const response = await handle(new Request(url, { redirect: 'manual', ...options, headers }));
    if (response.status >= 400) throw new Error(`${url}: ${response.status} ${await response.text()}`);
    for (const cookie of response.headers.getSetCookie()) {
      const [pair] = cookie.split(';');
      const [name, value] = pair.split('=');
      if (value) this.#cookies.set(name, pair);
      else this.#cookies.delete(name);
      this.#response.appendHeader('set-cookie', cookie);
    }
    return response;
  }
}

/** Serves the game day's page. Each button is a function that takes a Visit and the name in the form, and returns the user, if there is one. */
export function serve(buttons) {
  createServer(async (request, response) => {
    try {
      const name = new URLSearchParams(await text(request)).get('user');
      response.end(page(await buttons[request.url](new Visit(request, response), name)));
    } catch (error) {
      console.error(error);
      response.writeHead(500).end();
    }
  }).listen(port, host);
}
