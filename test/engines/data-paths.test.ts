import { expect, test } from 'vitest';
import { isDataPath } from '../../engines/shared/data-paths.ts';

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
