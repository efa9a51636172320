/** Scores the undo of change sets on 15 faults, each beside an innocent change. See docs/measurements/change-sets.md. */
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { parse, stringify } from 'yaml';
import { type ApprovingOwner, homeostatIn, startApprovingOwner } from '../fixture/approving-owner.ts';
import { until } from '../fixture/until.ts';
import { adminShell, exampleDir, kubeconfig, TestNamespace } from '../kubernetes/cluster.ts';
import { faults, innocentChanges, type Step } from './faults.ts';
import { serviceManifests, storeManifests } from './stack.ts';

const { values: options } = parseArgs({
  options: {
    only: { type: 'string', default: '.' },
    together: { type: 'string', default: '5' },
    wait: { type: 'string', default: '300' },
    protections: { type: 'boolean', default: false },
    out: { type: 'string', default: 'out/change-sets' },
  },
});
const out = resolve(options.out);

/** One copy of the stack, with a client that keeps its own account. */
class Copy {
  readonly requests: { readonly atMs: number; readonly isOk: boolean }[] = [];
  readonly space: TestNamespace;
  #timer: NodeJS.Timeout | undefined;

  constructor(space: TestNamespace) {
    this.space = space;
  }

  async start(): Promise<void> {
    await this.run(
      storeManifests(this.space.name, join(exampleDir, '.run/volumes')),
      'rollout status deployments --timeout=240s',
    );
    await this.run(serviceManifests(), 'rollout status deployments --timeout=240s');
    const url = `http://${await this.space.get('service/edge', '.spec.clusterIP')}:8080/cgi-bin/hotels`;
    this.#timer = setInterval(async () => {
      const atMs = Date.now();
      const answer = await fetch(url, { signal: AbortSignal.timeout(5_000) }).catch(() => null);
      this.requests.push({ atMs, isOk: answer?.ok === true });
    }, 1_500);
    await until(`${this.space.name} serves`, 240_000, () => this.isServing());
  }

  async run(...steps: readonly Step[]): Promise<void> {
    for (const step of steps)
      await (typeof step === 'string'
        ? this.space.kubectl(step)
        : this.space.kubectl('apply -f -', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [step].flat() })));
  }

  isServing = (): boolean => this.requests.length >= 8 && this.requests.slice(-8).every(({ isOk }) => isOk);

  /** The example's network plugin enforces no policy, so a firewall rule stands in while the policy exists. */
  async enforcePolicy(isOver: () => boolean): Promise<void> {
    const address = await this.space.kubectl("get pod -l app=recommendation -o jsonpath='{.items[0].status.podIP}'");
    const iptables = (verb: string) =>
      adminShell(`. ${exampleDir}/settings.sh; as_root iptables -w ${verb} FORWARD -d ${address} -j DROP`);
    await iptables('-I');
    while (!isOver() && (await this.space.kubectl('get networkpolicies -o name')) !== '') await sleep(3_000);
    await iptables('-D');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    await adminShell(
      `kubectl delete namespace ${this.space.name} --wait=false; kubectl delete pv -l of=${this.space.name} --wait=false`,
    );
  }
}

async function score(name: string, copy: Copy, owner: ApprovingOwner) {
  const { steps, culprit, undoneWith } = faults[name]!;
  const index = Object.keys(faults).indexOf(name);
  // One command of eight-releases changes `reservation` too.
  const innocent = innocentChanges[name === 'eight-releases' ? 2 : index % innocentChanges.length]!;
  const namespace = copy.space.name;
  const isInnocentFirst = index % 2 === 0;
  if (isInnocentFirst) await copy.run(...innocent.steps).then(() => sleep(8_000));
  const injectedAtMs = Date.now();
  await copy.run(...steps);
  let isOver = false;
  const enforcing = name === 'policy-created' && copy.enforcePolicy(() => isOver);
  if (!isInnocentFirst) await sleep(5_000).then(() => copy.run(...innocent.steps));
  const history = () => owner.history(({ entity }) => `/${entity.id}/`.includes(`/${namespace}/`));
  const isRepaired = () => history().outcomes.includes('succeeded') && copy.isServing();
  const isUndoable = undoneWith === 'change-sets' || (undoneWith === 'protections' && options.protections);
  while (Date.now() < injectedAtMs + 1_000 * Number(options.wait) && !isRepaired()) await sleep(5_000);
  const { incidentIds, decisionIds, actions, outcomes } = history();
  const contexts = owner.records('context').filter(({ incidentId }) => incidentIds.includes(incidentId));
  const blamed = contexts.flatMap(({ suspects = [] }) => suspects.filter(({ isLikely }) => isLikely).slice(0, 1));
  const blamedObjects = [...new Set(blamed.map(({ object }) => `${object.kind}/${object.name}`))];
  const failed = copy.requests.filter(({ atMs, isOk }) => atMs > injectedAtMs && !isOk);
  const result = {
    name,
    isUndoable,
    hurt: failed.length >= 3,
    repaired: failed.length >= 3 && isRepaired() && decisionIds.length === 1,
    named: culprit && blamedObjects.some((object) => culprit.test(object)),
    innocentUndone: actions.some((action) => /revert|rollback/.test(action) && innocent.objects.test(action)),
    backAfterS: copy.isServing() ? Math.round(((failed.at(-1)?.atMs ?? injectedAtMs) - injectedAtMs) / 1_000) : null,
    ...{ namespace, incidentIds, blamedObjects, actions, outcomes },
  };
  isOver = true;
  await enforcing;
  const shown = await Promise.all([
    ...incidentIds.map((id) => owner.cli('incident', 'show', id)),
    ...decisionIds.map((id) => owner.cli('why', id)),
  ]);
  writeFileSync(join(out, `${name}.txt`), shown.join('\n'));
  appendFileSync(join(out, 'scores.jsonl'), `${JSON.stringify(result)}\n`);
  console.log(JSON.stringify(result));
  return result;
}

/** The agent runs with what `init` writes, confined to these copies. */
async function scoreTogether(names: readonly string[]) {
  await using cleanup = new AsyncDisposableStack();
  const copies = await Promise.all(names.map(async () => cleanup.use(new Copy(await TestNamespace.create()))));
  await Promise.all(copies.map((copy) => copy.start()));
  const folder = mkdtempSync(join(out, 'agent-'));
  const printed = await homeostatIn(
    folder,
    'init',
    '.',
    '--discover',
    '--policy',
    'ask',
    '--no-input',
    '--kubeconfig',
    kubeconfig,
  );
  if (!existsSync(join(folder, 'homeostat.yaml'))) throw new Error(printed);
  const edit = (name: string, change: (file: ReturnType<typeof parse>) => void) => {
    const file = parse(readFileSync(join(folder, name), 'utf8'));
    change(file);
    writeFileSync(join(folder, name), stringify(file));
  };
  edit('homeostat.yaml', ({ integrations }) =>
    Object.assign(integrations[0], { namespaces: copies.map(({ space }) => space.name) }),
  );
  if (options.protections)
    edit('policy.yaml', (policy) => Object.assign(policy, { limits: { undoProtections: true } }));
  const owner = cleanup.use(await startApprovingOwner(folder));
  await sleep(45_000);
  let isOver = false;
  const scoring = Promise.all(names.map((name, index) => score(name, copies[index]!, owner))).finally(
    () => (isOver = true),
  );
  while (!isOver) await Promise.all([owner.approvePending(), Promise.race([sleep(3_000), scoring])]);
  return scoring;
}

mkdirSync(out, { recursive: true });
const wasUp = existsSync(kubeconfig);
if (!wasUp) await adminShell(`${exampleDir}/up; ${exampleDir}/dns`);
const scores: Awaited<ReturnType<typeof score>>[] = [];
try {
  await adminShell(join(import.meta.dirname, 'import-images'));
  const names = Object.keys(faults).filter((name) => new RegExp(options.only).test(name));
  while (names.length > 0) scores.push(...(await scoreTogether(names.splice(0, Number(options.together)))));
} finally {
  if (!wasUp) await adminShell(`${exampleDir}/down`);
}
const count = (key: keyof (typeof scores)[number]) => scores.filter((result) => result[key]).length;
const withCulprit = scores.filter(({ named }) => named !== null).length;
console.log(
  `${count('repaired')} of ${count('isUndoable')} repaired with one approval, ${count('named')} of ${withCulprit} named, ${count('innocentUndone')} innocent changes undone`,
);
if (count('repaired') < count('isUndoable') || count('named') < withCulprit || count('innocentUndone') > 0)
  process.exitCode = 1;
