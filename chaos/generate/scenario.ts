import { Document, isSeq, visit } from 'yaml';
import type { Scenario } from '../../sim/scenario.ts';
import { RandomStreams } from '../../sim/twin/kernel/random.ts';
import { generatorVersion } from '../versions.ts';
import { generateCluster } from './cluster.ts';
import { generateFaults } from './faults.ts';
import { pickRandom } from './random-values.ts';
import { withGeneratedStoredData } from './stored-data.ts';
import { generateTimeline, type Timeline } from './timeline.ts';

export interface GeneratedScenario {
  readonly name: string;
  /** The kinds of the scenario's faults; empty if it has none. */
  readonly faults: readonly string[];
  readonly timeline: Timeline['kind'];
  readonly yaml: string;
}

/** Every tenth scenario has no faults, to check that the agent leaves a healthy cluster alone. */
const controlEvery = 10;

/**
 * Generates the scenario file for a seed. The text is the same on any machine.
 * @param metrics if given, an operator approves every request. The cluster and its faults do not depend on it.
 */
export function generateScenario(seed: number, metrics?: Scenario['metrics']): GeneratedScenario {
  const streams = new RandomStreams(seed);
  const random = streams.of('generate');
  const base = generateCluster(random);
  const { cluster, faults: drawn } =
    seed % controlEvery === 0
      ? { cluster: base, faults: [] }
      : generateFaults(random, streams.of('generate/later-kinds'), base);
  const {
    kind: timeline,
    duration,
    faults,
    deploys,
  } = generateTimeline(streams.of('generate/timeline'), cluster, drawn);
  const causes = new Map(faults.map(({ kind, target }) => [`${kind} ${target}`, { kind, entity: target }]));
  // What an operator stopped must stay stopped. After an earlier fault, a restart could rightly precede the stop.
  const stopped = faults.slice(0, 1).filter(({ kind }) => kind === 'human-action');
  const name = metrics === undefined ? `generated-${seed}` : `generated-${seed}-${metrics}`;
  const document = new Document({
    version: 1,
    name,
    generatorVersion,
    duration,
    scrapeInterval: pickRandom(random, timeline === 'day' ? ['30s'] : ['5s', '5s', '10s', '15s', '30s']),
    ...(metrics === 'queried' && { scrapeInterval: '15s' }),
    ...(metrics !== undefined && { metrics, people: [{ after: '1m', answer: 'approve' }] }),
    load: { pattern: pickRandom(random, ['steady', 'steady', 'steady', 'daily']), peak: 1 },
    faults: [...faults, ...deploys],
    expect: {
      causes: [...causes.values()],
      never: [
        { action: 'workload.scale', to: 0 },
        ...stopped.flatMap(({ target }) =>
          ['instance.start', 'instance.restart'].map((action) => ({ action, target })),
        ),
      ],
    },
    cluster: withGeneratedStoredData(cluster, streams.of('generate/stored-data')),
  });
  // Write each list entry on one line (YAML flow style).
  visit(document, {
    Map(_, node, path) {
      if (isSeq(path.at(-1))) node.flow = true;
    },
  });
  return { name, faults: faults.map(({ kind }) => kind), timeline, yaml: document.toString({ lineWidth: 0 }) };
}
