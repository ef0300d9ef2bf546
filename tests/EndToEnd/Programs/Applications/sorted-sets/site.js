// Sessions with an index for each user (redis-sessions), and a sliding limit of logins (async-ratelimiter).
// Each path is an action, and answers one line.
import http from 'node:http';
import Limiter from 'async-ratelimiter';
import Redis from 'ioredis';
import redisSessions from 'redis-sessions';

const url = `redis://${process.env.STORE}`;
const app = 'shop';
const day = 86400;

const sessions = new redisSessions.default({ options: { url } });
const db = new Redis(url, { maxRetriesPerRequest: null });
const limiter = new Limiter({ db, max: 5, duration: day * 1000 });
for (const client of [sessions.redis, db]) {
  client.on('error', () => {}); // both connect again by themselves
}

const actions = {
  '': async () => 'ready',
  login: async (id) =>
    (await limiter.get({ id })).remaining > 0 ? (await sessions.create({ app, id, ip: '127.0.0.1', ttl: day })).token : 'limited',
  user: async (token) => (await sessions.get({ app, token }))?.id ?? 'nobody',
  logout: async (token) => (await sessions.kill({ app, token })).kill,
  'logout-everywhere': async (id) => (await sessions.killsoid({ app, id })).kill,
  'logout-everybody': async () => (await sessions.killall({ app })).kill,
  'sessions-of': async (id) => (await sessions.soid({ app, id })).sessions.length,
  'active-sessions': async () => (await sessions.soapp({ app, deltaTime: day })).sessions.map((session) => session.id).sort(),
  'active-users': async () => (await sessions.activity({ app, deltaTime: day })).activity,
};

const [host, port] = process.argv[2].split(':');
http
  .createServer(async (request, response) => {
    const [, action, argument] = request.url.split('/');
    try {
      response.end(`${await actions[action](argument)}`);
    } catch (error) {
      console.error(error);
      response.writeHead(500).end();
    }
  })
  .listen(port, host);
