import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { processesOfPod, readExecStream } from '../../engines/kubernetes/exec-stream.ts';
import { BoundedOutput, runInInstances } from '../../engines/shared/instance-commands.ts';
import { applied, callOf, declared, listen } from './fixture.ts';

function request(http: object) {
  const { actuator, spec } = declared({ name: 'call', workload: 'api', http });
  return [actuator(), spec('call', 'api')] as const;
}

test.each([
  [204, 'ok'],
  [302, 'partial'],
  [307, 'partial'],
  [404, 'partial'],
  [503, 'partial'],
])('status %i is %s, after one request', async (code, status) => {
  const { url, requests } = await listen((response) => response.writeHead(code, { location: '/other' }).end());
  expect(await applied(...request({ url, body: { on: true } }))).toMatchObject({ status });
  expect(requests).toEqual(['POST / {"on":true}']);
});

test('a request whose connection breaks is not sent again, even on a reused connection', async () => {
  const { url, requests } = await listen((response, { url }) => (url === '/' ? response.end() : response.destroy()));
  await applied(...request({ url }));
  const [actuator, spec] = request({ method: 'GET', url: `${url}/flush` });
  const answers = [
    await applied(actuator, spec),
    await applied(actuator, spec),
    await new Promise((done) => actuator.readBack(callOf(spec), 0, done)),
  ];
  expect(answers).toMatchObject(Array(3).fill({ status: 'unknown' }));
  expect(requests).toEqual(['POST /', 'GET /flush']);
});

test('an endless response is cut, and a credential that it echoes is masked', async () => {
  const { url } = await listen((response, { headers }) => response.write(`got ${headers.key}\n${'x'.repeat(100_000)}`));
  expect(await applied(...request({ url, headers: { key: 'opensesame' } }))).toMatchObject({
    status: 'ok',
    evidence: ['got [secret]', expect.stringContaining('cut')],
  });
});

test('a call with another definition sends nothing', async () => {
  const { url, requests } = await listen((response) => response.end());
  expect(await applied(request({ url })[0], request({ url: `${url}/other` })[1])).toMatchObject({ status: 'refused' });
  expect(requests).toEqual([]);
});

test.each([
  ['all', [], 'refused'],
  ['all', ['ok', 'ok'], 'ok'],
  ['all', ['ok', 'refused'], 'partial'],
  ['all', ['partial', 'unknown'], 'unknown'],
  ['one', ['ok', 'unknown'], 'ok'],
] as const)('in %s of %j, the result is %s', async (instances, statuses, status) => {
  const running = statuses.map((own) => ({ id: own, run: async () => ({ status: own, detail: '' }) }));
  expect(await runInInstances({ run: { signal: 'SIGHUP' }, instances, timeoutMs: 1 }, running)).toMatchObject({
    status,
  });
});

test('the stream of a pod is read however it is split, and needs its status', async () => {
  const frame = (flags: number, text: string) => [
    flags,
    ...(text.length < 126 ? [] : [126, 0]),
    text.length,
    ...Buffer.from(text),
  ];
  const bytes = [
    ...frame(0x02, `\x01${'a'.repeat(200)}`),
    ...frame(0x89, 'ping'),
    ...frame(0x80, 'b'),
    ...frame(0x82, '\x03{"status":"Success"}'),
  ].map((byte) => Buffer.of(byte));
  const output = new BoundedOutput();
  expect(await readExecStream(Readable.from(bytes), output)).toEqual({ status: 'Success' });
  expect(output.lines()).toEqual([`${'a'.repeat(200)}b`]);
  await expect(readExecStream(Readable.from(bytes.slice(0, -1)), output)).rejects.toThrow();
});

test('a pod gets its input in masked frames, and not in the request', async () => {
  const [written, paths]: [Buffer[], string[]] = [[], []];
  const webSocket = async ({ path }: { path: string }) => {
    paths.push(path);
    return { write: (part: Buffer) => written.push(part) };
  };
  const stdin = `${'placed '.repeat(50)}\n`;
  await processesOfPod({ webSocket } as never, '/pod', 'main').start(
    { exec: ['sh'], stdin },
    new AbortController().signal,
  );
  let [rest, received] = [Buffer.concat(written), ''];
  while (rest.length > 0) {
    const end = 6 + rest.readUInt8(1) - 0x80;
    const [channel, ...text] = rest.subarray(6, end).map((byte, index) => byte ^ rest.readUInt8(2 + (index % 4)));
    expect([rest[0], channel]).toEqual([0x82, 0]);
    [rest, received] = [rest.subarray(end), received + Buffer.from(text)];
  }
  expect([received, paths]).toEqual([
    stdin,
    ['/pod/exec?container=main&stdout=true&stderr=true&stdin=true&command=sh'],
  ]);
});
