import { describe, expect, test } from 'vitest';
import { createBadWorkState, findBadWork } from '../../../agent/analyze/detectors/bad-work.ts';
import { ingestObservations } from '../../../agent/monitor/ingest.ts';
import { createMonitor, type MonitorOptions } from '../../../agent/monitor/monitor.ts';
import { ingestAccessLogs } from '../../../agent/monitor/slis/ingest-access-logs.ts';
import { routesMax } from '../../../agent/monitor/slis/routes/route-table.ts';
import { topologyOf } from '../../../agent/monitor/topology.ts';
import { failingRouteIn } from '../../../model/messages/failing-route.ts';
import type { Observation, TrustLevel } from '../../../model/observation.ts';
import { routeOf } from '../../../model/telemetry/route.ts';
import { testCluster } from '../guard/fixture.ts';

interface Request {
  readonly request: string;
  readonly status: number;
  readonly address: string;
  readonly agent: string;
}
type Traffic = (second: number) => Request[];

const formats = {
  combined: ({ request, status, address, agent }: Request) =>
    `${address} - - [07/Jan/2026:12:00:00 +0000] "${request} HTTP/1.1" ${status} 12 "-" "${agent}"`,
  json: ({ request, status, address, agent }: Request) => {
    const [method, path] = request.split(' ');
    return JSON.stringify({ method, path, status, remote_addr: `${address}:4711`, user_agent: agent });
  },
  gitea: ({ request, status, address }: Request) =>
    `2026/01/07 12:00:00 HTTPRequest [I] router: completed ${request} for ${address}:4711, ${status} Some Text in 2.9ms @ repo/githttp.go:503(repo.GetInfoRefs)`,
  anonymous: ({ request, status }: Request) =>
    `level=info method=${request.replace(' ', ' path=')} status=${status} took=3ms`,
};

const every =
  (
    seconds: number,
    request: string | ((second: number) => string),
    status = 200,
    caller: Partial<Request> = {},
  ): Traffic =>
  (second) => {
    const text = typeof request === 'string' ? request : request(second);
    return second % seconds === 0 ? [{ request: text, status, address: '10.0.0.9', agent: 'app/1', ...caller }] : [];
  };
const times =
  (count: number, traffic: Traffic): Traffic =>
  (second) =>
    Array.from({ length: count }, (_, index) => traffic(count * second + index)).flat();

const pages = every(1, 'GET /explore');
const uploads = (status: number, caller: Partial<Request> = {}, seconds = 7) =>
  every(seconds, (second) => `POST /issues/${second}/assets?token=hunter2`, status, caller);
const stranger = { address: '203.0.113.7', agent: 'zgrab' };
const word = (n: number) => n.toString(26).replace(/\d/g, (digit) => 'qrstuvwxyz'[Number(digit)] ?? '');

function watch(
  format: keyof typeof formats = 'combined',
  options: Partial<MonitorOptions> = {},
  trust: TrustLevel = 'engine',
) {
  const monitor = createMonitor({ clusterId: 'shop', ...options });
  const state = createBadWorkState();
  let second = 0;
  const watched = {
    monitor,
    /** The routes that fail now, and all that ever did. */
    failing: [] as string[],
    ever: new Set<string>(),
    run(seconds: number, ...traffic: Traffic[]) {
      for (const end = second + seconds; second < end; second++) {
        const nowMs = 1_000 * second + 1;
        const base = { source: 'docker', observedAtMs: nowMs };
        if (second % 10 === 0)
          ingestObservations(monitor, nowMs, [{ ...base, kind: 'inventory', part: testCluster() }]);
        const line = {
          ...base,
          kind: 'log',
          entity: { kind: 'instance', id: 'worker-1' },
          severity: 'unknown',
        } as const;
        const requests = traffic.flatMap((one) => one(second));
        ingestObservations(
          monitor,
          nowMs,
          requests.map((one): Observation => ({ ...line, text: formats[format](one) })),
          trust,
        );
        ingestAccessLogs(monitor, nowMs);
        const inventory = monitor.inventory!;
        const findings = findBadWork({ monitor, inventory, topology: topologyOf(inventory), slos: [], nowMs }, state);
        const routes = findings.flatMap(({ explanation }) => failingRouteIn(explanation) ?? []);
        watched.failing = routes.map(({ name, status }) => `${name} ${status}`);
        for (const route of watched.failing) watched.ever.add(route);
      }
      return watched;
    },
  };
  return watched;
}

const allFormats = Object.keys(formats) as (keyof typeof formats)[];
const usual = (format?: keyof typeof formats) => watch(format).run(180, pages, uploads(201));

describe('a route that used to succeed', () => {
  test.each(allFormats)('is found in the format %s', (format) => {
    expect(usual(format).run(75, pages, uploads(413)).failing).toEqual(['POST /issues/:id/assets 413']);
  });

  test.each([401, 403, 404, 500])('is found when it fails with %i', (status) => {
    expect(usual().run(50, pages, uploads(status)).failing).toEqual([`POST /issues/:id/assets ${status}`]);
  });

  test('is found if a few requests still succeed, and not if a third do', () => {
    const mixed = (oneIn: number) =>
      watch()
        .run(60, pages, times(5, uploads(201, {}, 1)))
        .run(
          60,
          pages,
          times(5, (n) => uploads(n % oneIn === 0 ? 201 : 403, {}, 1)(n)),
        );
    expect([mixed(30).failing.length, mixed(3).ever.size]).toEqual([1, 0]);
  });

  test('is found after a night without requests, if its usual caller is named', () => {
    expect(usual().run(900).run(50, pages, uploads(413)).failing).toHaveLength(1);
  });

  test('is found although half of its calls are always challenged, but not while those pause', () => {
    const challenged = () => watch().run(180, pages, uploads(201), uploads(401));
    expect(challenged().run(300, pages).run(60, pages, uploads(201), uploads(401)).ever.size).toBe(0);
    expect(challenged().run(70, pages, uploads(401), uploads(401)).failing).toHaveLength(1);
  });

  test('stays bad through a pause and one lucky request, until it succeeds again', () => {
    const watched = usual().run(50, pages, uploads(413));
    expect(watched.run(600, pages).run(7, pages, uploads(201)).run(70, pages, uploads(413)).failing).toHaveLength(1);
    expect(watched.run(35, pages, uploads(201)).failing).toEqual([]);
    expect(
      watched
        .run(620, pages, uploads(201))
        .monitor.work.list()
        .map(({ name }) => name),
    ).toEqual(['access-log']);
    expect(watched.run(50, pages, uploads(404)).failing).toEqual(['POST /issues/:id/assets 404']);
  });

  test('is not kept bad by a stranger once its callers succeed', () => {
    const flood = times(5, uploads(403, stranger, 1));
    expect(usual().run(50, pages, uploads(413)).run(35, pages, uploads(201), flood).failing).toEqual([]);
  });

  test('is left to the total while everything fails, and found if it alone goes on failing', () => {
    const watched = usual().run(200, every(1, 'GET /explore', 502), uploads(502));
    expect(watched.run(100, pages).ever.size).toBe(0);
    expect(watched.run(80, pages, uploads(413)).failing).toEqual(['POST /issues/:id/assets 413']);
  });

  test('is found when its name has a slug that is never the same', () => {
    const posts = (status: number) => every(2, (second) => `GET /blog/${word(second + 1_000)}/comments`, status);
    expect(watch().run(180, pages, posts(200)).run(50, pages, posts(404)).failing).toEqual([
      'GET /blog/:id/comments 404',
    ]);
  });

  test('of a public site is found when many newcomers fail, and not when one does', () => {
    const visitors =
      (status: number): Traffic =>
      (n) =>
        uploads(status, { address: `10.1.${n >> 8}.${n & 255}` }, 3)(n);
    const open = () => watch().run(180, pages, visitors(201));
    expect(open().run(50, pages, visitors(403)).failing).toHaveLength(1);
    expect(open().run(200, pages, uploads(403, stranger, 1)).ever.size).toBe(0);
  });
});

describe('no route fails', () => {
  test.each(allFormats)('when one kind of request pauses, in the format %s', (format) => {
    expect(usual(format).run(400, pages).run(30, pages, uploads(201)).ever.size).toBe(0);
  });

  test('if it has never succeeded', () => {
    expect(usual().run(200, pages, uploads(201), every(1, 'GET /wp-login.php', 404)).ever.size).toBe(0);
  });

  test.each([[stranger], [{ agent: 'curl/8' }], [{ address: '10.0.0.77' }]])(
    'when %j fails while its callers pause',
    (caller) => {
      expect(usual().run(300, pages, uploads(401, caller, 1)).ever.size).toBe(0);
    },
  );

  test.each(allFormats)('under a flood of failures beside its usual successes, in the format %s', (format) => {
    expect(usual(format).run(150, pages, uploads(201), times(8, uploads(403, {}, 1))).ever.size).toBe(0);
  });

  test('when unnamed callers begin to fail in a lull, or only go on failing in one', () => {
    expect(usual('anonymous').run(200, pages).run(200, pages, uploads(401)).ever.size).toBe(0);
    const steady = watch('anonymous').run(180, pages, uploads(201), uploads(401));
    expect(steady.run(300, pages, uploads(401)).ever.size).toBe(0);
  });

  test('when one of many callers fails while the others pause', () => {
    const team = (count: number) => Array.from({ length: count }, (_, n) => uploads(201, { address: `10.0.1.${n}` }));
    const watched = watch().run(120, pages, ...team(5));
    expect(watched.run(200, pages, uploads(401, { address: '10.0.1.0' })).ever.size).toBe(0);
  });

  test('during a short restart', () => {
    const busy = (status: number) => uploads(status, {}, 1);
    expect(watch().run(60, pages, busy(201)).run(20, pages, busy(502)).run(60, pages, busy(201)).ever.size).toBe(0);
  });

  test('if its lines are pushed, or if the owner has switched it off', () => {
    const disabled = [{ workload: 'worker', name: 'route: POST /issues/:id/assets' }];
    for (const watched of [
      watch('combined', {}, 'pushed'),
      watch('combined', { sliSettings: { disabled, probed: [] } }),
    ])
      expect(watched.run(180, pages, uploads(201)).run(90, pages, uploads(413)).ever.size).toBe(0);
  });
});

test.each([
  [0, ['POST /files 403']],
  [9, []],
])('in the metrics of two replicas, of which the other has %i successes, these routes fail: %j', (good, routes) => {
  const watched = watch();
  const measure = { name: 'http_requests_total', source: 'metric', unit: 'requests' } as const;
  for (let scrape = 1; scrape <= 14; scrape++) {
    const observedAtMs = 15_000 * scrape;
    const periodOf = (id: string, good: number): Observation => {
      const upload = { route: 'POST /files', status: good > 0 ? '200' : '403', count: 9 };
      const counts = { good: 30 + good, bad: 0, routes: [upload, { route: 'GET /', status: '200', count: 30 }] };
      const entity = { kind: 'instance', id } as const;
      return {
        kind: 'work',
        source: 'docker',
        entity,
        measure,
        fromMs: observedAtMs - 15_000,
        observedAtMs,
        ...counts,
      };
    };
    const periods = [periodOf('worker-1', scrape > 8 ? 0 : 9), periodOf('worker-2', scrape > 8 ? good : 9)];
    ingestObservations(watched.run(15).monitor, observedAtMs, periods);
  }
  expect([...watched.ever]).toEqual(routes);
});

test('a collector cannot add a route or a status that is not well formed', () => {
  const { monitor } = watch().run(1);
  const good = { route: 'GET /a', status: '200', count: 1 };
  const routes = [good, { ...good, route: 'GET /b?key=<x>' }, { ...good, route: 'GET /c', status: '1 ok' }];
  const measure = { name: 'calls', source: 'metric', unit: 'requests' } as const;
  const period = { entity: { kind: 'workload', id: 'worker' }, fromMs: 0, observedAtMs: 1, good: 3, bad: 0 } as const;
  ingestObservations(monitor, 1, [{ kind: 'work', source: 'docker', measure, routes, ...period }]);
  expect(monitor.routes.counted.get('worker:calls')?.table.size).toBe(1);
});

test.each([200, 404])('a scanner whose invented paths get %i neither fills the table nor hides a route', (status) => {
  const scanner = times(
    70,
    every(1, (n) => `GET /${word(n)}/${word(7 * n + 3)}`, status, stranger),
  );
  const watched = usual().run(50, scanner, pages, uploads(413));
  expect([...watched.ever]).toEqual(['POST /issues/:id/assets 413']);
  const { table } = watched.monitor.routes.counted.get('worker:access-log')!;
  expect([table.known.size, table.size]).toEqual([2, status === 200 ? 2 + routesMax.new : 2]);
});

test('the routes with a past are bounded, and keep their place', () => {
  const crawler = times(
    16,
    every(1, (n) => `GET /${word((n % 80) + 80 * Math.floor(n / 480))}`, 200, stranger),
  );
  const watched = usual().run(120, pages, uploads(201), crawler);
  expect(watched.monitor.routes.counted.get('worker:access-log')?.table.known.size).toBe(routesMax.known);
  expect(watched.run(50, pages, uploads(413)).failing).toHaveLength(1);
});

test.each([
  ['/api/v1/repos/dev/shop.git/issues/17?token=abc', '/api/v1/repos/dev/shop.git/issues/:id'],
  ['/users/ann@example.com/orders/3f2b8c1e-77aa-4c1d-9e0f-0123456789ab', '/users/:id/orders/:id'],
  ['/hooks/xKqPzRtVwBnM/qwertyuiopasdfghjkl;jsessionid=abc', '/hooks/:id/:id'],
  ['/getUserProfile/<script>/%0a/\u001b[31m/[secret]', '/getUserProfile/:id/:id/:id/:id'],
  ['/orders/{id}/items/:item/', '/orders/:id/items/:id'],
  ['orders#create', 'orders#create'],
  ['/', '/'],
  ['/a'.repeat(5_000), '/a'.repeat(8)],
])('the route of path %#', (path, route) => {
  expect(routeOf('get', path)).toBe(`GET ${route}`);
});
