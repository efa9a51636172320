import { expect, it } from 'vitest';
import { parseAccessLine } from '../../model/logs/access-line.ts';
import { isHealthPath } from '../../model/telemetry/http-work.ts';

const common = '10.0.0.9 - - [02/Jan/2027:03:00:00 +0000]';

it.each(
  Object.entries({
    nginx: `${common} "GET /a HTTP/1.1" 502 157 "-" "curl/8"`,
    traefik: `${common} "GET /a HTTP/2.0" 502 11 "-" "-" 7 "web@docker" "http://172.18.0.3:80" 2ms`,
    uvicorn: 'INFO:     172.18.0.1:5124 - "GET /a HTTP/1.1" 502 Bad Gateway',
    werkzeug: '10.0.0.9 - - [02/Jan/2027 03:00:00] "\u001b[35m\u001b[1mGET /a HTTP/1.1\u001b[0m" 502 -',
    'morgan dev': '\u001b[0mGET /a \u001b[31m502\u001b[0m 3.1 ms - 12',
    'morgan short': '::1 - GET /a HTTP/1.1 502 12 - 3.1 ms',
    gin: '[GIN] 2027/01/02 - 03:00:00 | 502 |     200.1µs |      172.18.0.1 | GET      "/a"',
    envoy: '[2027-01-02T03:00:00.310Z] "GET /a HTTP/1.1" 502 UF 0 91 200 - "-" "curl/8" "id" "web" "10.0.2.1:80"',
    haproxy:
      '10.0.1.2:333 [02/Jan/2027:03:00:00.655] in web/s1 0/0/-1/-1/200 502 200 - - SC-- 1/1/0/0/3 0/0 "GET /a HTTP/1.1"',
    caddy: '{"msg":"handled request","request":{"method":"GET","uri":"/a","headers":{"Status":["200"]}},"status":502}',
    'traefik JSON': '{"OriginStatus":200,"DownstreamStatus":502,"RequestMethod":"GET","RequestPath":"/a"}',
    pino: '{"req":{"method":"GET","url":"/a","query":{"status":"200"}},"res":{"statusCode":502}}',
    'nginx JSON': '{"request":"GET /a HTTP/1.1","status":"502"}',
    'JSON that is cut off': '{"method":"GET","path":"/a","status":502,"agent":"xxx',
    'text within JSON': JSON.stringify({ message: '10.0.0.9:1 - "GET /a HTTP/1.1" 502' }),
    logfmt: 'INFO: method=GET path=/a agent="x status=200" status=502',
  }),
)('reads the format of %s', (_, text) => {
  expect(parseAccessLine(text)).toMatchObject({ method: 'GET', path: '/a', status: 502 });
});

it.each([
  'method=GET path=/a?status=200,status=200 status=500',
  'GET /a?status=200 500 3 ms',
  String.raw`{ann} Processed request: 0.1sec 59B 500 "GET /a HTTP/1.1" "\" 200 \"GET /a HTTP/1.1\""`,
  String.raw`${common} "GET /a HTTP/1.1" 500 1 "status=200" "\"GET /a HTTP/1.1\" 200 1"`,
  JSON.stringify({ agent: '"GET / HTTP/1.1" 200 "status":200', path: '/a', status: 500 }),
])('takes no status from what a client sent: %s', (text) => {
  expect(parseAccessLine(text)?.status).toBe(500);
});

it.each([
  'DEBUG http://api:80 "GET /a HTTP/1.1" 500 12',
  'HTTP Request: GET http://api/a "HTTP/1.1 500 Internal Server Error"',
  'DEBUG http://api:80 500 "GET /a HTTP/1.1"',
  '10.0.0.9 0.002 200 503 "GET /a HTTP/1.1"',
  'msg=called url=http://api/a status=500',
  '[error] 7#7: connect() failed, request: "GET /a?status=200 HTTP/1.1", upstream: "http://10.0.0.2/a"',
])('finds no answer in %s', (text) => {
  expect(parseAccessLine(text)).toBeUndefined();
});

it.each([
  'synapse.access.http.8008 - 643 - INFO - PUT-9 - 10.0.0.9 - 8008 - {@ann:example.org} Processed request: 0.192sec/0.019sec db=(0.015sec/0.028sec/10) 59B 502 "PUT /a HTTP/1.1" "Chat/2.4" [0 dbevts]',
  'Processed request: 10.0sec/0.0sec 0B 502! "PUT /a HTTP/1.1" "Chat/2.4"',
  '10.0.0.9 - - [07/Jan/2026:12:00:00 +0000] 502 "PUT /a HTTP/1.1" "Chat/2.4"',
])('reads a status that comes before its request: %s', (text) => {
  expect(parseAccessLine(text)).toMatchObject({ method: 'PUT', path: '/a', status: 502, userAgent: 'Chat/2.4' });
});

it('knows a health endpoint by its whole path', () => {
  const checks = ['/healthz', '/api/v1/health/', '/actuator/health/liveness', '/-/ready', '/up', '/metrics?a=1'];
  const work = ['/', '/orders?next=/health', '/orders/7/status', '/health-plans', '/upload', '/videos/live'];
  expect([...checks, ...work].filter(isHealthPath)).toEqual(checks);
});

it.each([
  '2026/01/07 12:00:00 ...eb/routing/logger.go:102:func1() [I] router: completed GET /a for 10.0.0.9:0, 200 OK in 6.0ms @ repo/githttp.go:503(repo.GetInfoRefs)',
  'INFO:     10.0.0.9:51234 - "GET /a HTTP/1.1" 200 OK',
  '[GIN] 2026/01/07 - 12:00:00 | 200 |   1.2ms |   10.0.0.9 | GET      "/a"',
  '{"request":{"remote_ip":"10.0.0.9","method":"GET","uri":"/a"},"status":200}',
])('the caller is read without its port from %s', (text) => {
  expect(parseAccessLine(text)).toMatchObject({ path: '/a', status: 200, client: '10.0.0.9' });
});
