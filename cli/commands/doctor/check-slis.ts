import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import type { Config } from '../../../config/config.ts';
import { probesIn, sliNameOf } from '../../../config/sli.ts';
import { hasStopFile } from '../../../config/state-files.ts';
import { type JoinedScans, serviceIdOf } from '../../../daemon/discovery/join-scans.ts';
import { surveySlis } from '../../../daemon/discovery/survey-slis.ts';
import { unreviewedProbes, unreviewedRoles } from '../../../daemon/discovery/unreviewed.ts';
import { isAccepted } from '../../../daemon/probes/probe-targets.ts';
import { tryProbe } from '../../../daemon/probes/try-probe.ts';
import { scrapeIntegrationOnce } from '../../../daemon/scan-integrations.ts';
import { t, translated } from '../../../model/messages/language.ts';
import { noSliAdvice } from '../../../model/messages/work-counts.ts';
import { isEventSlo } from '../../../model/telemetry/slo.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { sliWarningTexts } from '../../../views/work/text.ts';
import { presentWorkText, shortList } from '../../stack-text.ts';
import type { Scan } from '../scan/select-scans.ts';

const finding = (result: 'ok' | 'WARN', says: string, fix: string | null = null): IntegrationCheckFinding => ({
  result,
  what: 'SLI',
  says: escapeForDisplay(says, 10_000),
  fix,
});

/** Tries each probe, and lists the SLIs. To have none is no warning, so that an older configuration still passes. */
export async function checkSlis(config: Config, scans: readonly Scan[], joined: JoinedScans) {
  const { monitor, nowMs } = joined;
  const [probes, isStopped] = [probesIn(config.slis), hasStopFile(config)];
  const sent = probes.filter((probe) => !isStopped && isAccepted(monitor, probe));
  const [tried, scraped] = await Promise.all([
    Promise.all(sent.map((probe) => tryProbe(monitor, probe))),
    Promise.all(
      (isStopped ? [] : scans).map(({ integration, settings, context }) =>
        scrapeIntegrationOnce(integration, settings, context),
      ),
    ),
  ]);
  const slos = config.slos.filter(isEventSlo);
  const withSlo = slos.flatMap(({ entity }) => (entity.kind === 'workload' ? serviceIdOf(joined, entity.id) : []));
  const counted = [...tried.map((probe) => probe.counted), ...scraped.flat()];
  // Nothing was sent under the emergency stop, so a configured SLI that has counted nothing is not missing.
  const untried = (isStopped ? (config.slis ?? []) : []).flatMap(({ workload, enabled }) =>
    enabled ? serviceIdOf(joined, workload) : [],
  );
  const { slis, applicationsWithoutSli: lacking } = surveySlis(joined, counted, [...withSlo, ...untried]);
  const unseen = (config.slis ?? []).flatMap((entry) => {
    const [{ workload, probe, enabled }, name] = [entry, sliNameOf(entry)];
    const isSeen = slis.some((sli) => sli.name === name && sli.workloadId === serviceIdOf(joined, workload));
    return probe || isStopped || !enabled || isSeen || slos.some(({ id }) => id === name) ? [] : `${workload}:${name}`;
  });
  const findings = [
    ...unreviewedRoles(monitor, nowMs).map(({ says, fix }) => ({ ...finding('WARN', says, fix), what: 'roles' })),
    ...unreviewedProbes(monitor, probes).map(({ says, fix }) => finding('WARN', says, fix)),
    ...(isStopped && probes.length > 0 ? [finding('ok', t`no probe is sent under the emergency stop`)] : []),
    ...slis.flatMap((sli) => (sli.source === 'probe' ? [] : finding('ok', `${sli.id}: ${presentWorkText(sli)}`))),
    ...sliWarningTexts(slis).map((warning) => finding('WARN', warning)),
    ...tried.map(({ counted: { workload, measure, ...counts }, problem }) => {
      const says = `${workload}:${measure.name}: ${problem ?? presentWorkText({ ...measure, ...counts, isTrusted: true })}`;
      return problem === null
        ? finding('ok', says)
        : finding('WARN', says, t`repair the service, or correct the probe under \`slis\``);
    }),
    // These list what the budgets leave out.
    ...joined.sources.flatMap(({ result }) => (result.metrics ? result.notes : [])).map((note) => finding('ok', note)),
    ...unseen.map((id) =>
      finding(
        'ok',
        t`${id} has counted nothing lately`,
        t`if the service has had work, correct its entry under \`slis\``,
      ),
    ),
    ...(lacking.length > 0
      ? [finding('ok', t`none for ${shortList(lacking, lacking.length)}`, translated(noSliAdvice))]
      : []),
  ];
  return { findings, measured: slis.flatMap(({ isTrusted, workloadId }) => (isTrusted ? workloadId : [])) };
}
