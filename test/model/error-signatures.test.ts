import { expect, test } from 'vitest';
import { errorSignatureOf } from '../../model/logs/error-signatures.ts';

test.each(['"GET /jobs HTTP/1.1" 502 157', 'HTTPError: 503', 'GET http://billing/rates.json: 504', 'returned 500'])(
  'the status in `%s` is a server error',
  (line) => expect(errorSignatureOf(line)?.id).toBe('upstream'),
);

test.each([
  'completed GET /shop.git/info/refs, 200 OK in 13.9ms @ repo/githttp.go:503(repo.GetInfoRefs)',
  'INFO HttpServer.java:512 request served',
])('the line number in `%s` is no server error', (line) => expect(errorSignatureOf(line)).toBeUndefined());
