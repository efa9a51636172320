// Sends 10 requests a second to each named service, and prints its account every second. Like a proxy, it tries another
// replica only if it could not connect. A request that was sent is never repeated.
import { resolve4 } from 'node:dns/promises';
import { connect } from 'node:net';

const account = Object.fromEntries(process.argv.slice(2).map((name) => [name, { served: 0, failed: 0, retried: 0 }]));

function request(host) {
  return new Promise((resolve) => {
    let result = 'unreachable';
    const socket = connect({ host, port: 8000, timeout: 2_000 }, () => {
      result = 'failed';
      socket.setTimeout(10_000).write('GET / HTTP/1.0\r\n\r\n');
    });
    socket.once('data', (data) => {
      if (`${data}`.startsWith('HTTP/1.1 200')) result = 'served';
    });
    socket.on('timeout', () => socket.destroy());
    socket.on('error', (error) => console.error(host, error.code));
    socket.on('close', () => resolve(result));
  });
}

async function call(name, turn) {
  const hosts = await resolve4(name).catch(() => []);
  for (const index of hosts.keys()) {
    const result = await request(hosts[(turn + index) % hosts.length]);
    if (result !== 'unreachable') return result;
    account[name].retried += 1;
  }
  return 'failed';
}

let turn = 0;
setInterval(() => {
  turn += 1;
  for (const name of Object.keys(account))
    call(name, turn).then((result) => {
      account[name][result] += 1;
    });
}, 100);
setInterval(() => console.log(JSON.stringify(account)), 1_000);
