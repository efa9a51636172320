/* Faults whose fix no rule knows. Each program is in a Secret, so that its spec does not give the answer away. */

const serve = 'mkdir -p /tmp/w; echo ok | tee /tmp/w/index.html >/tmp/w/healthz; exec httpd -f -p 8080 -h /tmp/w';
const needs = (test: string, error: string) => `echo "INFO starting"; ${test} || { echo "ERROR ${error}"; exit 1; }`;
const env = (values: Record<string, string>) => ({
  env: Object.entries(values).map(([name, value]) => ({ name, value })),
});
const settings = (data: object) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data });
const probe = (path: string) => ({
  readinessProbe: { httpGet: { path, port: 8080 }, periodSeconds: 5, timeoutSeconds: 5 },
});

function app(name: string, start: string, more: object = {}, mountPath?: string): object[] {
  const container = {
    name: 'app',
    image: 'docker.io/homeostat/example:1',
    imagePullPolicy: 'Never',
    command: ['sh', '/opt/app/main'],
    volumeMounts: [{ name: 'program', mountPath: '/opt/app' }, ...(mountPath ? [{ name: 'settings', mountPath }] : [])],
    ...probe('/'),
    ...more,
  };
  const volumes = [
    { name: 'program', secret: { secretName: name } },
    ...(mountPath ? [{ name: 'settings', configMap: { name: 'settings' } }] : []),
  ];
  const labels = { app: name };
  const spec = { terminationGracePeriodSeconds: 1, dnsPolicy: 'Default', containers: [container], volumes };
  return [
    { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData: { main: `${start}\n${serve}` } },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    },
  ];
}

const byNamespace: Record<string, object[]> = {
  audit: app(
    'shipper',
    needs('echo $FLUSH_EVERY | grep -q "[ms]$"', 'time: missing unit in duration $FLUSH_EVERY'),
    env({ RETRIES: '30', FLUSH_EVERY: '30' }),
  ),
  export: [
    settings({ COMPRESSION: 'zstandard', BATCH: '500' }),
    ...app('packer', needs('[ $COMPRESSION = zstd ]', 'no such codec; built with none, gzip, zstd'), {
      envFrom: [{ configMapRef: { name: 'settings' } }],
    }),
  ],
  billing: [
    settings({ 'pool.ini': 'min_idle=20\nmax_open=10\nlifetime=300\n' }),
    ...app(
      'invoices',
      needs('. /etc/invoices/pool.ini; [ $min_idle -le $max_open ]', 'the pool can never be filled'),
      {},
      '/etc/invoices',
    ),
  ],
  media: app('resizer', 'echo "INFO routes: /, /healthz"', probe('/actuator/health')),
  ledger: [
    settings({ 'ledger.ini': 'currency=EUR\n' }),
    ...app(
      'books',
      needs('[ -e /etc/ledger/ledger.ini ]', 'no configuration in the search path: ., /etc/ledger'),
      {},
      '/config',
    ),
  ],
  backup: [
    settings({ area: 'eu-north-1', location: 'eu-north-1a' }),
    ...app('uploader', needs('[ $REGION = eu-north-1 ]', 'cannot resolve the storage endpoint: unknown region'), {
      env: [{ name: 'REGION', valueFrom: { configMapKeyRef: { name: 'settings', key: 'location' } } }],
    }),
  ],
  catalog: app(
    'lookup',
    needs('[ $((2 * CACHE_MB)) -le $LIMIT_MB ]', 'the cache may take at most half of the memory'),
    {
      resources: { limits: { memory: '128Mi' } },
      env: [
        { name: 'CACHE_MB', value: '256' },
        { name: 'LIMIT_MB', valueFrom: { resourceFieldRef: { resource: 'limits.memory', divisor: '1Mi' } } },
      ],
    },
  ),
  pricing: [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'rates' },
      spec: { selector: { app: 'rates' }, ports: [{ port: 80, targetPort: 9102 }] },
    },
    ...app('rates', 'mkdir /tmp/m; httpd -p 9102 -h /tmp/m; echo "INFO API on 8080, statistics on 9102"', {
      ports: [{ containerPort: 8080 }, { containerPort: 9102 }],
    }),
    ...app(
      'quoter',
      'until timeout 3 wget -qO /dev/null $RATES_SERVICE_HOST 2>&-; do echo "ERROR GET $RATES: 404 Not Found"; sleep 5; done',
      env({ RATES: 'http://rates/' }),
    ),
  ],
  index: [
    ...app('coordinator', 'echo "INFO ring is up"', env({ RING_SIZE: '12' })),
    ...app(
      'writer',
      needs('[ $SHARDS = 12 ]', 'join refused: the ring of the coordinator has another size'),
      env({ SHARDS: '8' }),
    ),
  ],
  leases: app(
    'renewer',
    needs('[ $((3 * HEARTBEAT_MS)) -le $EXPIRY_MS ]', 'three heartbeats must fit into one lease'),
    env({ HEARTBEAT_MS: '10000', EXPIRY_MS: '15000' }),
  ),
};

export const longTailNamespaces = Object.keys(byNamespace);

export const longTailManifest = JSON.stringify({
  apiVersion: 'v1',
  kind: 'List',
  items: Object.entries(byNamespace).flatMap(([namespace, objects]) => [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } },
    ...(objects as { metadata: object }[]).map((one) => ({ ...one, metadata: { ...one.metadata, namespace } })),
  ]),
});
