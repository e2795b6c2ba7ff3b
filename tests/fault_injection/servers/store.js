// examples/small_store.py for Node.js: n1 has all data, and the others forward to it over HTTP.
const fs = require("node:fs/promises");
const http = require("node:http");
const net = require("node:net");
const { env } = require("node:process");
const readline = require("node:readline");

const [host, primary] = env.QUORATE_PEERS.split(",")[0].split(":");
let last = Promise.resolve();

async function execute([command, key, ...values]) {
  const path = `${env.QUORATE_DATA}/${key.replace("/", "-")}`;
  const found = await fs.readFile(path, "utf8").catch(() => "");
  if (command === "GET") return `OK ${found}`;
  if (command === "CAS" && found !== values[0]) return `OTHER ${found}`;
  await fs.writeFile(`${path}.new`, values.at(-1));
  await fs.rename(`${path}.new`, path);
  return "OK";
}

function forward(line) {
  return new Promise((resolve) => {
    const options = { host, port: primary, headers: { line }, signal: AbortSignal.timeout(200) };
    http.get(options, (reply) => resolve(reply.resume().headers.answer)).on("error", () => resolve("UNKNOWN"));
  });
}

async function servePeer(request, reply) {
  last = last.then(() => execute(request.headers.line.split(" ")));
  reply.writeHead(200, { answer: await last }).end();
}

async function serveClient(socket) {
  for await (const line of readline.createInterface(socket)) {
    console.log(new Date(), Math.random(), line);
    socket.write(`${await forward(line)}\n`);
  }
}

if (env.QUORATE_NODE === "n1") http.createServer(servePeer).listen(primary, host);
net.createServer((socket) => serveClient(socket).catch(console.log)).listen(env.QUORATE_ADDRESS.split(":")[1], host);
