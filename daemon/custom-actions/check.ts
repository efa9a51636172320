import type { Integration, IntegrationCheckContext, IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { owningIntegrationOf } from '../../agent/monitor/owners.ts';
import { nearestValueHint } from '../../agent/policy/lint/invalid-values.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type { Config } from '../../config/config.ts';
import { type CustomActionDeclaration, undoDeclarationOf } from '../../config/custom-actions.ts';
import { withResolvedPaths } from '../../config/outbound.ts';
import { idsNamed } from '../../model/cluster/entity-alias.ts';
import { t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { callBudget } from '../../net/call-budget.ts';
import { OutboundHttp } from '../../net/http-client.ts';
import { readFirstInventories } from '../check-members.ts';
import { type ConfiguredIntegration, configuredIntegrations, integrationContextOf } from '../open-integrations.ts';
import { systemTime } from '../system-clock.ts';
import { verifyProblems } from './verify-problems.ts';

type Result = Omit<IntegrationCheckFinding, 'what'>;

interface Surroundings {
  readonly monitor: Monitor;
  readonly configured: readonly ConfiguredIntegration[];
  readonly context: IntegrationCheckContext;
}

const failed = (says: string, fix: string | null): Result => ({ result: 'FAIL', says, fix });

/** Checks that each of the owner's actions could run. None is run, and no declared address is contacted. */
export async function checkCustomActions(
  config: Config,
  policy: Policy | null,
  integrations: readonly Integration[],
): Promise<IntegrationCheckFinding[]> {
  const { actions } = config;
  if (actions === undefined) return [];
  const configured = configuredIntegrations(config, integrations);
  const sources = configured.filter(({ integration }) => integration.owns.length > 0 || integration.namedEntities);
  const calls = callBudget(config.ownLimits.callsPerMinute, systemTime.clock);
  const base = integrationContextOf(config, { ...systemTime, calls });
  const monitor = await readFirstInventories(configured, sources, sources, base);
  const surroundings = { monitor, configured, context: { ...base, signal: AbortSignal.timeout(10_000) } };
  const check = async (action: CustomActionDeclaration): Promise<IntegrationCheckFinding> => {
    const what = `custom.${action.name}` as const;
    const [invalid] = verifyProblems({ ...config, actions: [action] });
    if (invalid) return { what, ...failed(invalid.message, invalid.hint) };
    const found = await checkTarget(action, surroundings).catch((error: Error) => failed(error.message, null));
    const isGranted = policy?.rules.some(({ effect, grants }) => effect !== 'deny' && grants.has(what)) ?? true;
    const isUndo = actions.some((other) => undoDeclarationOf(other, actions) === action);
    if (found.result !== 'ok' || isGranted || isUndo) return { what, ...found, says: escapeForDisplay(found.says) };
    const fix = `- { id: ${action.name}, effect: ask, actions: [${what}], why: An operator approves it. }`;
    return { what, result: 'WARN', says: t`it cannot run until a rule of the policy names it`, fix };
  };
  return Promise.all(actions.map(check));
}

async function checkTarget(
  action: CustomActionDeclaration,
  { monitor, configured, context }: Surroundings,
): Promise<Result> {
  const { workload, http, effects } = action;
  const inventory = monitor.observedInventory;
  const [id, ...others] = idsNamed(inventory ? [inventory] : [], 'workload', workload);
  if (id === undefined) {
    const known = [
      ...(inventory?.workloads ?? []).map((listed) => listed.id),
      ...(inventory?.aliases ?? []).flatMap(({ name, entity }) => (entity.kind === 'workload' ? name : [])),
    ];
    return failed(t`the cluster has no workload ${workload}`, escapeForDisplay(nearestValueHint(workload, known)));
  }
  if (others.length > 0)
    return failed(t`${workload} is ambiguous: it matches ${[id, ...others].join(', ')}`, t`write the full id`);
  const says = effects ? id : `${id}; ${t`no effects are declared, so it counts as interrupting`}`;
  const ok = { result: 'ok', says, fix: null } as const;
  if (http) {
    // This reads the files of its credentials.
    await new OutboundHttp(withResolvedPaths(http, context.pathOf)).headers(new URL(http.url));
    return ok;
  }
  const owner = configured.find(
    ({ entry }) => entry.name === owningIntegrationOf(monitor, { kind: 'workload', id })?.name,
  );
  if (owner?.integration.runsCommands === undefined)
    return failed(t`no integration can run a signal or a command in ${id}`, t`declare an HTTP request instead`);
  const { entry, integration } = owner;
  const key = (['container', 'user', 'workdir'] as const).find(
    (name) => action[name] && !integration.runsCommands?.includes(name),
  );
  if (key) return failed(t`${integration.kind} does not take ${key}`, t`remove ${key}`);
  const ownId = entry.isNamed ? id.slice(entry.name.length + 1) : id;
  return (await integration.checkCommands?.(entry.settings, ownId, context)) ?? ok;
}
