import { expect, test } from 'vitest';
import {
  type DockerActionCall,
  dockerErrorToActionResponse,
  sendDockerMutation,
} from '../../../engines/docker/action-call.ts';

/** Returns a call whose timeout has not fired yet, as in a process that was suspended and resumed. */
function callUntil(notAfterMs: number): DockerActionCall {
  return { notAfterMs, signal: new AbortController().signal, sent: { count: 0 } } as unknown as DockerActionCall;
}

test("a request is sent before its call's deadline", async () => {
  const call = callUntil(Date.now() + 60_000);
  expect(await sendDockerMutation(call, async () => 'done')).toBe('done');
  expect(call.sent.count).toBe(1);
});

test("a process that resumes after the call's deadline sends nothing and reports a refusal", async () => {
  const call = callUntil(Date.now() - 1);
  let left = false;
  const sending = sendDockerMutation(call, async () => {
    left = true;
  });
  const error = await sending.catch((thrown: unknown) => thrown);
  expect(left).toBe(false);
  expect(dockerErrorToActionResponse(error, call)).toMatchObject({ status: 'refused' });
});
