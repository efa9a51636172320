import { expect, test } from 'vitest';
import { isDataPath } from '../../engines/shared/data-paths.ts';
import { isDataFile } from '../../model/cluster/scratch-space.ts';

test("code, logs and configuration in a program's own folder are no data", () => {
  const paths = ['dags', 'logs', 'config', 'plugins/'].map((name) => `/opt/airflow/${name}`);
  expect([...paths, '/usr/local/tomcat/logs', '/opt/bitnami/nginx/conf', '/app/src'].filter(isDataPath)).toEqual([]);
});

test('a path that may hold records stays data', () => {
  const paths =
    `/opt/airflow /opt/airflow/dags/out /opt/airflow/logs.db /opt/kafka/logs /opt/data/logs /opt/rocketmq/logs
    /config /app/config /app /logs /data/plugins /var/lib/app/logs`.split(/\s+/);
  expect(paths.filter(isDataPath)).toEqual(paths);
});

test('scratch files and generated settings in a container’s layer are no data', () => {
  const paths = `/tmp/upload.bin /run/app.pid /var/run/app.sock /var/cache/nginx/body/1 /var/log/app/out /app/server.pid
    /app/logs/today /app/out.log.1 /app/__pycache__/main.cpython-311.pyc /root/.cache/pip/x /etc/nginx/conf.d/default.conf
    /var/www/storage/framework/cache/a /app/tmp`.split(/\s+/);
  expect(paths.filter(isDataFile)).toEqual([]);
});

test('every other file in a container’s layer is data', () => {
  const paths =
    `/app/data/orders.sqlite /app/uploads/a.png /orders.json /etc/app/users.db /data/000003.log /app/catalog/1
    /app/blog/post.md /app/templates/new.html /srv/audit-log/1`.split(/\s+/);
  expect(paths.filter(isDataFile)).toEqual(paths);
});

test('a store’s records are data even in a temporary or log folder', () => {
  const files = `/tmp/app.db /tmp/app.sqlite-wal /tmp/kafka-logs/meta.properties /tmp/zookeeper/version-2/log.1
    /data/log/segment-1 /var/log/kafka/orders-0/00000000000000000000.log /app/tmp/storage/ab/cd`.split(/\s+/);
  expect(files.filter(isDataFile)).toEqual(files);
  const mounts = ['/tmp/kafka-logs', '/tmp/kraft-combined-logs/', '/tmp/app.db'];
  expect(mounts.filter(isDataPath)).toEqual(mounts);
});

test('scratch whose name resembles that of a store is no data', () => {
  const files = `/var/log/mysql/error.log /var/log/kafka/server.log.1 /data/logs/app.log /app/logs/20270105.log
    /tmp/hsperfdata_root/1 /tmp/tmp8db2x/part /tmp/librocksdbjni1.so /tmp/db.sock /tmp/kafka-logs/.lock /run/mysqld/mysqld.pid
    /var/cache/man/index.db /root/.cache/tool/a.sqlite /tmp/metrics/counter_7.db /tmp/gauge_all_7.db`.split(/\s+/);
  expect(files.filter(isDataFile)).toEqual([]);
  expect(['/tmp', '/tmp/hsperfdata_app', '/var/log/mysql', '/tmp/db.sock'].filter(isDataPath)).toEqual([]);
});
