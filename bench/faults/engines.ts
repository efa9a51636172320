import { ComposeControls } from './compose/controls.ts';
import { type ComposeEvidence, recordCompose } from './compose/record.ts';
import { serveCompose } from './compose/serve.ts';
import { summarizeCompose } from './compose/summarize.ts';
import type { Engine } from './engine.ts';
import type { Stack } from './stack.ts';

const compose: Engine<ComposeEvidence> = {
  controls: (copy) => new ComposeControls(copy),
  record: recordCompose,
  serve: serveCompose,
  summarize: summarizeCompose,
  initOptions: (cluster) => ['--compose', cluster],
  serviceOf: (cluster, id) => new RegExp(`${cluster}-(.+?)(-\\d+)?$`).exec(id)?.[1] ?? id,
};

export const engines: Readonly<Record<Stack['engine'], Engine>> = { compose };

export const initArguments = ({ engine }: Stack, cluster: string, prometheusUrl: string, folder: string): string[] => [
  ...['init', folder, '--discover', '--policy', 'ask', '--no-input', '--prometheus', prometheusUrl],
  ...engines[engine].initOptions(cluster),
];
