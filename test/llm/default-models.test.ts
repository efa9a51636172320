import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { chooseLlm } from '../../cli/llm-providers.ts';
import { packageRoot } from '../../config/package-root.ts';

const sdkFile = (path: string) => readFileSync(join(packageRoot(), 'node_modules', path), 'utf8');

// An update of an SDK that has dropped a default fails here.
test.each([
  ['anthropic', '@anthropic-ai/sdk/resources/messages/messages.d.ts', /^export type Model = .*/m],
  ['openai', 'openai/resources/shared.d.ts', /^export type ChatModel = .*/m],
])('the default model of %s is one that its SDK lists', (provider, file, list) => {
  expect(list.exec(sdkFile(file))?.[0]).toContain(`'${chooseLlm(provider, null, {}).model}'`);
});
