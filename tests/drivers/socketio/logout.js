// usage: node logout.js PORT_OF_ONE_INSTANCE PORT_OF_THE_OTHER
// For each line on its standard input, a user connects to one server, and the other server finds that user and logs them out.
const { once } = require("node:events");
const { createServer } = require("node:http");
const { createInterface } = require("node:readline");
const { setTimeout: sleep } = require("node:timers/promises");
const { createAdapter } = require("@socket.io/redis-adapter");
const Redis = require("ioredis");
const { Server } = require("socket.io");
const { io: connect } = require("socket.io-client");

const PATIENCE_MS = 600_000;

async function startServer(port) {
  const publisher = new Redis({ host: "127.0.0.1", port: Number(port), maxRetriesPerRequest: null, connectTimeout: PATIENCE_MS });
  const subscriber = publisher.duplicate();
  [publisher, subscriber].forEach((client) => client.on("error", () => {})); // it connects again by itself
  const http = createServer().listen(0, "127.0.0.1");
  await once(http, "listening");
  const io = new Server(http, { adapter: createAdapter(publisher, subscriber, { requestsTimeout: 3000 }), pingTimeout: PATIENCE_MS });
  io.on("connection", (socket) => socket.join(socket.handshake.auth.user));
  return { io, subscriber, url: `http://127.0.0.1:${http.address().port}` };
}

// The adapter waits for as many answers as Redis counts servers. A killed instance counts for a few seconds more.
async function find(server, user) {
  while ((await server.io.in(user).fetchSockets().catch(() => [])).length !== 1) {
    await sleep(100);
  }
}

async function logOut(user, home, away) {
  const browser = connect(home.url, { auth: { user }, transports: ["websocket"], reconnection: false, timeout: PATIENCE_MS });
  const heard = [];
  browser.on("notice", (number) => heard.push(number));
  await once(browser, "connect");
  await find(away, user);

  const notices = [...Array(100).keys()];
  notices.forEach((number) => away.io.to(user).emit("notice", number));
  away.io.in(user).disconnectSockets();
  const [reason] = await once(browser, "disconnect");
  if (reason !== "io server disconnect" || `${heard}` !== `${notices}`) {
    throw new Error(`${user} was disconnected by '${reason}' after ${heard}`);
  }
}

async function main() {
  const [one, other] = await Promise.all(process.argv.slice(2).map(startServer));
  for await (const user of createInterface({ input: process.stdin })) {
    await Promise.all([one, other].map((server) => server.subscriber.ping()));
    await logOut(`${user}-at-one`, one, other);
    await logOut(`${user}-at-other`, other, one);
    console.log(`logged out ${user}`);
  }
  process.exit(0);
}

main();
