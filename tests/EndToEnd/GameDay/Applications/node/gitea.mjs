// Starts the real Gitea, and turns the game day's buttons into Gitea's own requests. The browser keeps Gitea's cookies.
// Arguments: the address of this page, Gitea's program, and a free port for it.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { setTimeout } from 'node:timers/promises';
import { serve, store, waitAtGate } from './site.mjs';

const [program, port] = process.argv.slice(3);
const gitea = `http://127.0.0.1:${port}`;
const password = 'only-for-tests';
const slowSessions = new Set();

/** Gitea has no slow page, but each page saves its session. This relay holds the next save of a slow session at the gate. */
async function startRelay() {
  const relay = createServer({ noDelay: true }, async (client) => {
    const server = connect({ host: '127.0.0.1', port: new URL(store).port, noDelay: true });
    server.on('error', () => client.destroy()).pipe(client);
    try {
      for await (const command of client) {
        const [, , name, , key] = command.toString('latin1').split('\r\n'); // go-redis writes one command at a time
        if (name === 'set' && slowSessions.delete(key)) await waitAtGate();
        server.write(command);
      }
    } catch (error) {
      console.error(error);
    } finally {
      server.end();
    }
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  return `redis://${process.env.STORE_LOGIN}127.0.0.1:${relay.address().port}/0?read_timeout=10m`; // or Gitea would repeat the held save
}

writeFileSync(
  'app.ini',
  `I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = ${process.getuid() === 0}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = ${port}
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
[security]
INSTALL_LOCK = true
; The default is slow by design.
PASSWORD_HASH_ALGO = pbkdf2$1$50
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Warn
[session]
PROVIDER = redis
PROVIDER_CONFIG = ${process.env.GATE ? await startRelay() : `${store}/0`}
`,
);

const options = ['--work-path', process.cwd(), '--config', `${process.cwd()}/app.ini`];
if (!existsSync('data/gitea.db')) {
  execFileSync(program, [...options, 'migrate']);
  for (const name of ['ada', 'bob']) {
    const account = ['--username', name, '--password', password, '--email', `${name}@example.org`, '--must-change-password=false'];
    execFileSync(program, [...options, 'admin', 'user', 'create', ...account]);
  }
}

spawn(program, [...options, 'web'], { stdio: 'inherit' }).on('exit', () => process.exit(1));
while (!(await fetch(`${gitea}/api/healthz`).catch(() => null))) await setTimeout(100);

async function call(visit, path, form) {
  const response = await visit.send(fetch, gitea + path, form && { method: 'POST', body: new URLSearchParams(form) });
  await response.arrayBuffer(); // Gitea ends the response after its save
  return response;
}

/** Each open tab of Gitea asks for this number. A guest is sent to the login page. */
const readUser = async (visit) => (await call(visit, '/notifications/new')).ok && 'ada';

serve({
  '/': readUser,
  '/login': (visit, name) => call(visit, '/user/login', { user_name: name, password }).then(() => readUser(visit)),
  '/slow': (visit) => {
    slowSessions.add(visit.cookie('i_like_gitea'));
    return readUser(visit);
  },
  '/logout': (visit) => call(visit, '/user/logout', { _csrf: visit.cookie('_csrf') }).then(() => readUser(visit)),
});
