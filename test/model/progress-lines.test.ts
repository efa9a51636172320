import { expect, test } from 'vitest';
import { progressIn } from '../../model/logs/progress-lines.ts';

test.each([
  ['[2026-01-07 12:00:10,001: WARNING/ForkPoolWorker-2] part 3 of 17', 'partial'],
  ['INFO export 42: waiting for page 503 of 900', 'partial'],
  ['level=info msg="heartbeat" job=7 progress=40%', 'partial'],
  ['INFO copied 300/1000 rows, 0 errors', 'partial'],
  ['INFO job 7 (attempt 1 of 3): step 2/5', 'partial'],
  ['[2026-01-07 12:00:10,001: WARNING/ForkPoolWorker-2] rendering frame 512', 'some'],
  ['INFO invoice 4711 rendered', 'some'],
  ['INFO part 17 of 17', 'some'],
  ['10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] "POST /invoices HTTP/1.1" 200 12', 'some'],
  ['10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] "GET /healthz HTTP/1.1" 200 12', null],
  ['10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] "POST /invoices HTTP/1.1" 503 12', null],
  ['portal POST /submit -> 503', null],
  ['INFO heartbeat sent, busy 2/4, cpu 3%', null],
  ['DEBUG polling the queue', null],
  ['INFO retrying in 5 s (attempt 3 of 10)', null],
  ['WARNING Connection to broker lost. Trying again in 2.00 seconds... (1/100)', null],
  ['WARNING part 3 of 17 failed', null],
  ['WARN pool exhausted', null],
])('the line %s shows this progress: %s', (line, progress) => {
  expect(progressIn(line)).toBe(progress);
});
