import { expect, test } from 'vitest';
import { checkKnative } from '../../../engines/kubernetes/serverless/check-knative.ts';

test.each([
  [true, '1.21.0', ['ok']],
  [true, '1.20.3', ['WARN']],
  [true, 'devel', ['WARN']],
  [true, null, ['WARN']],
  [false, '1.20.3', []],
])('doctor on Knative, installed: %s, with the readable version %s: %j', async (isInstalled, version, results) => {
  const request = async ({ path }: { path: string }) => {
    if (!(path.endsWith('/knative-serving/configmaps/config-autoscaler') ? version : isInstalled))
      throw new Error('refused');
    return { metadata: { labels: { 'app.kubernetes.io/version': version } } };
  };
  const findings = await checkKnative({ request } as never, new AbortController().signal);
  expect(findings.map(({ result }) => result)).toEqual(results);
});
