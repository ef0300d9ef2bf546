// Sessions in Holdfast
import express from 'express';
import session from 'express-session';
import { RedisStore } from 'connect-redis';
import { createClient } from 'redis';

const client = createClient({ url: 'redis://127.0.0.1:6379' });
client.on('error', console.error);
await client.connect();

const app = express();
app.use(session({ store: new RedisStore({ client }), secret: 'change me', resave: false, saveUninitialized: false }));

// The application
app.use(express.urlencoded());

app.get('/', (request, response) => {
  const { user, items } = request.session;
  response.send(user
    ? `<p>Hello, ${user}. Items in your cart: ${items}.</p>
       <form method="post" action="/add"><button>Add an item</button></form>
       <form method="post" action="/logout"><button>Log out</button></form>
       <a href="/devices">Your devices</a>`
    : '<form method="post" action="/login"><input name="user" pattern="[a-z]+" required><button>Log in</button></form>');
});

app.post('/login', (request, response, next) => {
  const { user } = request.body;
  if (!/^[a-z]+$/.test(user)) return response.sendStatus(400);
  request.session.regenerate((error) => { // a new id: somebody else may know the old one
    if (error) return next(error);
    Object.assign(request.session, { user, items: 0 });
    request.session.save((error) => (error ? next(error) : labelDevice(request).then(() => response.redirect('/'))));
  });
});

app.post('/add', (request, response) => {
  request.session.items++;
  response.redirect('/');
});

app.post('/logout', (request, response, next) => {
  request.session.destroy((error) => (error ? next(error) : response.redirect('/')));
});

// Your devices. Start Holdfast with --user-attribute user.
const sessions = (...words) => client.sendCommand(['SESSIONS', ...words]);
const keyOf = (request) => `sess:${request.sessionID}`;
const labelDevice = (request) => sessions('LABEL', keyOf(request), request.get('User-Agent')?.slice(0, 128) ?? '').catch(console.error);
const escape = (text) => text.replace(/[&<>]/g, (letter) => `&#${letter.charCodeAt(0)};`);

app.use('/devices', (request, response, next) => (request.session.user ? next() : response.redirect('/')));

app.get('/devices', async (request, response) => {
  const devices = await sessions('LIST', request.session.user, 'CURRENT', keyOf(request));
  const rows = devices.map(({ handle, label, current }) => `<li><span>${escape(label ?? 'Unknown')}</span>
    ${current ? '(this one)' : `<button name="handle" value="${handle}">Log out there</button>`}`);
  response.send(`<form method="post"><ul>${rows.join('')}</ul><button>Log out all other devices</button></form>`);
});

app.post('/devices', async (request, response) => {
  const only = request.body?.handle ? ['HANDLE', `${request.body.handle}`] : [];
  await sessions('END', request.session.user, 'EXCEPT', keyOf(request), ...only);
  response.redirect('/devices');
});

app.listen(process.env.PORT ?? 3000, '127.0.0.1');
