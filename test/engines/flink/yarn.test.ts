import { expect, test } from 'vitest';
import { startFakeFlink } from '../../servers/fake-flink.ts';
import { conditionText, watchFlink } from './watch.ts';

/* Watches a fake of the ResourceManager's REST API and web proxy. */

async function startYarn(more: (url: string) => object = () => ({})) {
  const server = await startFakeFlink();
  const flink = watchFlink({ yarn: { resourceManagers: [server.url] }, ...more(server.url) }, server.clock);
  const submit = (number: number, name: string, given: object = {}) => {
    const id = `application_1_000${number}`;
    const application = {
      ...{ id, name, user: 'etl', queue: 'default', applicationType: 'Apache Flink', progress: 100 },
      ...{ state: 'RUNNING', finalStatus: 'UNDEFINED', startedTime: server.clock.now, ...given },
    };
    server.applications.push(application);
    return { application, is: server.add(id, { config: { 'execution.target': 'embedded' } }) };
  };
  return { server, flink, submit };
}

test('applications are discovered with distinct ids, and only a rescale goes through the proxy', async () => {
  const { flink, submit } = await startYarn();
  const { is } = submit(1, 'orders');
  submit(2, 'orders');
  submit(3, 'queued', { state: 'ACCEPTED' });
  submit(4, 'killed', { state: 'KILLED', finalStatus: 'KILLED' });
  const found = await flink.poll();
  expect(found.states).toEqual({ 'etl/orders/counts': 'running', 'etl/orders#0002/counts': 'running' });
  expect(found).toMatchObject({ kinds: [], types: [], identities: [] });
  await expect(flink.prepare('job.stop', 'etl/orders/counts')).rejects.toThrow('web proxy');
  await expect(flink.prepare('job.stop', 'other')).rejects.toThrow('no Flink cluster has the job other');
  await (await flink.prepare('job.rescale', 'etl/orders/counts', { parallelism: 4 }))();
  expect(is.sent).toEqual({ v: { parallelism: { lowerBound: 2, upperBound: 4 } } });
});

test('a failed application shows its root exception until it is submitted again, under the same id', async () => {
  const { server, flink, submit } = await startYarn();
  const { application } = submit(1, 'orders');
  await flink.poll();
  const diagnostics = 'JobExecutionException: failed\n\tat a.B\nCaused by: java.lang.ArithmeticException: / by zero';
  Object.assign(application, { state: 'FINISHED', finalStatus: 'FAILED', finishedTime: server.clock.now, diagnostics });
  const failed = await flink.poll();
  expect(conditionText(failed)).toBe('YARN reports: java.lang.ArithmeticException: / by zero');
  expect(failed.conditions).toMatchObject([{ explains: [{ kind: 'job', id: application.id }] }]);
  submit(2, 'orders');
  expect(await flink.poll()).toMatchObject({ types: [], states: { 'etl/orders/counts': 'running' } });
});

test('a hung cluster does not hide the others, and is an incident only if it has responded before', async () => {
  const { server, flink, submit } = await startYarn();
  const [hung, looping] = [submit(1, 'hung'), submit(2, 'looping')];
  server.clusters.delete(submit(3, 'hidden').application.id);
  await flink.poll();
  hung.is.hangs = true;
  looping.is.exception = 'java.lang.IllegalStateException: spoiled';
  const found = await flink.poll();
  expect(found.states).toEqual({ 'etl/hung/counts': 'unknown', 'etl/looping/counts': 'running' });
  expect(found.kinds).toEqual(['job-looping']);
  expect(found.conditions).toMatchObject([{ type: 'flink-unreachable', entity: { id: 'Application/etl/hung' } }]);
  expect(found.doctor).toMatch(/WARN application_1_0003: its REST API does not answer/);
  hung.is.hangs = false;
  expect((await flink.poll()).types).toEqual([]);
});

test('a configured cluster that is down does not hide a discovered one, and its vetoes remain', async () => {
  const { server, flink, submit } = await startYarn((url) => ({ urls: [`${url}/session`] }));
  server.add('session', { latest: {} });
  submit(1, 'orders');
  await flink.poll();
  server.clusters.delete('session');
  const found = await flink.poll();
  expect(found.states).toEqual({ counts: 'unknown', 'etl/orders/counts': 'running' });
  expect(found.types).toEqual(['flink-unreachable']);
  expect(found.objections?.map(({ code }) => code)).toContain('NO_SAVEPOINT');
});

test('120 applications take less than half of the call budget', async () => {
  const { flink, submit } = await startYarn();
  for (let i = 0; i < 120; i += 1) submit(i, `app-${i}`);
  for (let i = 0; i < 20; i += 1) await flink.poll(3_000);
  expect(flink.calls()).toBeLessThan(3_000);
});
