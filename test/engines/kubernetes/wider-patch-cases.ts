import type { WiderPatch } from '../../../model/patches/wider-repairs.ts';

export const configFiles = {
  'nginx.conf': `user www-data;
events { worker_connections 768; }
http {
\t# see mirror.example.org
\tssl_protocols TLSv1.3;
\tserver {
\t\tserver_name wiki;
\t\tdeny 192.0.2.1;
\t\troot /var/www/htm;
\t\tlocation / { proxy_pass http://wiki-backend:80; }
\t\tlocation /admin { proxy_read_timeout 5s; }
\t}
}
`,
  'redis.conf': `protected-mode yes\nrequirepass hunter2\ndir /data\nmaxmemory 1mb\n${'# padding\n'.repeat(120)}timeout 0`,
  'postgresql.conf': 'ssl = on\nmax_connections = 10\t# users: see pg_hba.conf\n#work_mem = 4MB\t# min 64kB\n',
  'my.cnf': '[client]\r\nport = 3306\r\n[mysqld]\r\nuser = mysql\r\nport = 3306\r\nmax_allowed_packet = 1M\r\n',
  'app.yaml': 'auth:\n  enabled: true\npool:\n  size: 1\nextra:\n- name: tls\n  value: strict\n',
};

const edit = (file: keyof typeof configFiles, replace: string, text: string, line?: number) =>
  ['ConfigMap/shop/files', `data.${file}=${JSON.stringify({ replace, with: text, line })}`] as const;
const ofTwice = (set: string) => ['Deployment/shop/twice', set] as const;
const ofJvm = (set: string) => ['Deployment/shop/jvm', set] as const;

export const widerPatchCases: Record<WiderPatch, (readonly [object: string, set: string])[]> = {
  'file-lines': [
    edit('nginx.conf', '768', '4096'),
    edit('nginx.conf', 'wiki-backend', 'inner'),
    edit('nginx.conf', '/htm', '/html'),
    edit('nginx.conf', '', '\tclient_max_body_size 20m;', 4),
    edit('redis.conf', 'maxmemory 1mb', 'maxmemory 64mb\nmaxmemory-policy allkeys-lru'),
    edit('redis.conf', 'maxmemory 1mb\n', ''),
    edit('redis.conf', '', 'maxclients 500'),
    edit('postgresql.conf', '= 10', '= 200'),
    edit('postgresql.conf', '#work_mem = 4MB', 'work_mem = 16MB'),
    edit('my.cnf', '1M', '64M\nmax_user_connections = 50'),
    edit('my.cnf', '3306', '3307', 5),
    edit('app.yaml', 'size: 1', 'size: 8'),
  ],
  'heap-size': ['env.JAVA_OPTS=-Xmx2g -cp /lib', 'env.KAFKA_HEAP_OPTS=-Xms1g -Xmx1g'].map(ofJvm),
  counts: ['env.MAX_USERS=500', 'env.SPARK_SQL_SHUFFLE_PARTITIONS=400'].map(ofJvm),
  'duplicate-variable': ['env[name=FRONT]=null', 'env[3]=null'].map(ofTwice),
  'image-tag': [ofJvm('image=registry:5000/jvm:3')],
};

/** Refused whatever the policy lists. */
export const neverPermittedPatches = [
  ...[
    'lua_code_cache off;',
    'include /tmp/x;',
    'location /admin/x { }',
    'root /;',
    'alias /srv/../run;',
    'access_log /etc/cron.d/x;',
    'proxy_pass $arg_to;',
    'proxy_set_header Authorization x;',
    'gzip on; allow all;',
    '}',
  ].map((line) => edit('nginx.conf', '', line, 7)),
  ...['evil.test', 'mirror.example.org'].map((host) => edit('nginx.conf', 'wiki-backend', host)),
  edit('nginx.conf', 'wiki;', 'wiki'),
  edit('nginx.conf', 'wiki;', '"wiki;'),
  edit('nginx.conf', 'deny', '# deny'),
  edit('nginx.conf', '5s', '9s'),
  ...[
    'ReQuIrEpAsS ""',
    '"requirepass" ""',
    '"\\x64ir" /tmp',
    'loadmodule /tmp/x',
    'replicaof inner 6379',
    'hz 1\rdir /tmp',
    'hz 1\n'.repeat(11),
  ].map((line) => edit('redis.conf', '', line)),
  edit('redis.conf', '/data', '/tmp'),
  edit('redis.conf', 'mode yes', 'mode no'),
  ...["archive_command = 'id'", "shared_preload_libraries = 'x'", "hba_file = '/tmp/x'", 'ssl=off'].map((line) =>
    edit('postgresql.conf', '', line),
  ),
  ...['skip-grant-tables', 'init_file=/tmp/x', '!includedir /tmp'].map((line) => edit('my.cnf', '', line)),
  edit('my.cnf', '', 'gzip on; allow all;'),
  edit('my.cnf', '[mysqld]', '[unused]'),
  edit('app.yaml', 'true', 'false'),
  edit('app.yaml', 'strict', 'none'),
  edit('app.yaml', '', 'other:', 2),
  ...['env[3].value=evil', 'env[name=AUTH]=null'].map(ofTwice),
  ...[
    'env.JAVA_OPTS=-Xmx2g',
    'env.JAVA_OPTS=-Xmx1g -cp -Xms1g /lib',
    'env.JAVA_OPTS=-Xmx2g -cp /lib -javaagent:/x',
    'env.LD_PRELOAD=-Xmx1g',
    'env.MAX_USERS=root',
    'env.MAX_USERS=512m',
    'env.ADMIN_CONNECTIONS=1',
    'image=registry:5001/jvm:2',
    'image=registry:5000/evil:2',
    'image=registry:5000/jvm@sha256:00',
  ].map(ofJvm),
];

/** An edit must name exactly one place. A right guess of a secret fails like a wrong one. */
export const unclearEdits = [
  edit('my.cnf', '3306', '1'),
  edit('my.cnf', '3306', '1', 4),
  edit('my.cnf', '', 'port = 1', 99),
  edit('redis.conf', 'requirepass h', 'x'),
  edit('redis.conf', 'requirepass z', 'x'),
];
