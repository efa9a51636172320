import { z } from 'zod';
import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { compileLogFilePattern, validLogPathPattern } from '../logs/file-pattern.ts';

const paths = z
  .array(z.string().regex(validLogPathPattern, phrase('is not a path; only `*`, `**` and `?` are wildcards')))
  .default([]);

const settings = z.object({
  auditLogs: paths.describe(
    'audit logs of the API server (audit.k8s.io); anyone who can write to them can trigger containment',
  ),
  falcoLogs: paths.describe('files that Falco writes with `json_output: true`'),
});

const patternsOf = (written: readonly string[], pathOf: IntegrationContext['pathOf']) =>
  written.map((path) => compileLogFilePattern(pathOf(path), null));

/** Reads audit events and Falco alerts from files. Not needed if they are sent to the API by webhook. */
export const securityLogsIntegration: Integration<typeof settings> = {
  kind: 'security-logs',
  means: phrase('API server audit events and Falco alerts from files, for security detection'),
  needs: phrase('read permission for the files'),
  settings,
  example: { auditLogs: ['/var/log/kube-apiserver/audit.log'], falcoLogs: ['/var/log/falco/events.json'] },
  hasLocalState: true,
  trust: 'queried',
  owns: [],
  actions: [],
  async check({ auditLogs, falcoLogs }, { pathOf }) {
    const files = patternsOf([...auditLogs, ...falcoLogs], pathOf);
    if (files.length === 0)
      return [{ result: 'FAIL', what: 'security-logs', says: t`no file is named`, fix: t`set auditLogs or falcoLogs` }];
    const { checkLogFilesReadable } = await import('../logs/check.ts');
    return Promise.all(files.map(checkLogFilesReadable));
  },
  async open({ auditLogs, falcoLogs }, context) {
    const { securityLogsCollector } = await import('./security-logs-collector.ts');
    const files = { audit: patternsOf(auditLogs, context.pathOf), falco: patternsOf(falcoLogs, context.pathOf) };
    return { ok: true, collector: securityLogsCollector(files, context), actuator: null };
  },
};
