// Writes the given number of MiB a minute to new keys of the Redis beside it.
import { connect } from 'node:net';

const value = 'x'.repeat(16_000);
const keysPerMs = (Number(process.argv[2]) * 2 ** 20) / 60_000 / 16_384;
const redis = connect(6379, '127.0.0.1').resume();
const sinceMs = Date.now();
let key = 0;
setInterval(() => {
  for (; key < (Date.now() - sinceMs) * keysPerMs; key += 1) redis.write(`SET ${key} ${value}\r\n`);
}, 500);
