import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { OrderTracker } from './order-book.ts';

/**
 * The example's load generator. Places orders at a steady rate, retries until the gateway accepts them, and tracks the
 * result of each. It runs outside the cluster, so it measures every failure there. SIGUSR1 starts a surge of three
 * times the rate; the next SIGUSR1 ends it. A file `rate` in its folder sets any other rate.
 */

const [gatewayUrl, folder] = process.argv.slice(2) as [string, string];

/** Six workers manage about 210 a second; three of them no longer keep up with 120. */
const ordersPerS = Number(process.env.ORDERS_PER_S ?? 120);
const surgeFactor = 3;
/** Orders are placed in bursts this far apart. */
const burstEveryMs = 100;
/** Orders per request, and concurrent requests: a backlog is submitted at 1,000 orders a second. */
const batchMax = 100;
const requestsMax = 4;
/** The gateway itself gives up after 2 s. */
const answerTimeoutMs = 4_000;
const hourMs = 3_600_000;

const tracker = new OrderTracker(Date.now());
const inFlight = new Set<number>();
const readUntil = new Map<string, number>();
let requests = 0;
let placedUntilMs = Date.now();
let surge = 1;

process.on('SIGUSR1', () => {
  surge = surge === 1 ? surgeFactor : 1;
  console.log(`surge: times ${surge}`);
});
setInterval(() => {
  const nowMs = Date.now();
  placeOrders(nowMs);
  if (requests < requestsMax) void submitOrders();
  for (const name of readdirSync(join(folder, 'results'))) readResults(name, nowMs);
  const account = join(folder, 'account.json');
  writeFileSync(`${account}.new`, `${JSON.stringify(tracker.updateStats(nowMs))}\n`);
  renameSync(`${account}.new`, account);
}, burstEveryMs);

function currentOrdersPerS(): number {
  const file = join(folder, 'rate');
  const rate = existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0;
  // The file is empty for a moment while a shell writes it.
  return rate > 0 && Number.isFinite(rate) ? rate : ordersPerS;
}

/** If the machine was paused, at most one second's worth of missed orders is placed. */
function placeOrders(nowMs: number): void {
  const orderMs = 1000 / (currentOrdersPerS() * surge);
  placedUntilMs = Math.max(placedUntilMs, nowMs - 1000);
  for (; placedUntilMs + orderMs <= nowMs; placedUntilMs += orderMs) tracker.placeOrder(nowMs);
}

async function submitOrders(): Promise<void> {
  const numbers = tracker.unaccepted(batchMax, inFlight);
  if (numbers.length === 0) return;
  requests += 1;
  for (const number of numbers) inFlight.add(number);
  try {
    const signal = AbortSignal.timeout(answerTimeoutMs);
    const response = await fetch(gatewayUrl, { method: 'POST', body: JSON.stringify(numbers), signal });
    const nowMs = Date.now();
    for (const number of (await response.json()) as number[]) tracker.accept(number, nowMs);
  } catch {
    // The gateway is unreachable; the same orders are retried with the next burst.
  }
  for (const number of numbers) inFlight.delete(number);
  requests -= 1;
}

/**
 * Reads the lines that a worker has appended to its file `NAME.HOUR` since the last read: one order number per line.
 */
function readResults(name: string, nowMs: number): void {
  const path = join(folder, 'results', name);
  const file = openSync(path, 'r');
  const buffer = Buffer.alloc(65_536);
  for (let bytes = -1; bytes !== 0;) {
    const from = readUntil.get(name) ?? 0;
    const text = buffer.toString('latin1', 0, readSync(file, buffer, 0, buffer.length, from));
    const whole = text.slice(0, text.lastIndexOf('\n') + 1);
    bytes = whole.length;
    readUntil.set(name, from + bytes);
    for (const line of whole.split('\n')) if (line !== '') tracker.finish(Number(line));
  }
  closeSync(file);
  if (Number(name.split('.').at(-1)) >= Math.floor(nowMs / hourMs) - 1) return;
  rmSync(path);
  readUntil.delete(name);
}
