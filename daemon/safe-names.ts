import { createHmac, randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import type { ActionCall, Actuator, Collector } from '../agent/ports.ts';
import { stateFiles } from '../config/state-files.ts';
import { refusedActionResponse, unknownActionResponse } from '../model/actions/action-answer.ts';
import { listChanges } from '../model/collections/list-changes.ts';
import { memoizeWeak } from '../model/collections/memoize.ts';
import { SequenceSet } from '../model/collections/sequence-set.ts';
import type { InventoryPart } from '../model/inventory.ts';
import type { Observation } from '../model/observation.ts';
import type { WrittenActionSpec } from '../model/plans/written-repair.ts';
import { redactName } from '../model/secrets/in-names.ts';
import { withoutSecrets } from '../model/secrets/secret-patterns.ts';
import type { AgentApi } from '../views/agent-api.ts';

/**
 * Replaces secrets in entity names with pseudonyms: `worker-ghp_x7...` becomes `worker-secret~5f0c2a9be1d4`. The agent,
 * its journal, the LLM and operators see only the pseudonym; engines get the real name. Each secret always maps to the
 * same unique pseudonym, so holds, approvals and records keep referring to the right entity.
 */
export interface SecretPseudonymizer {
  /** Replaces every secret in the strings of incoming data. Returns the same object if there is none. */
  hide<Value>(value: Value): Value;
  /**
   * Restores the real names in data for an engine. Returns null if a pseudonym's secret has not been seen since
   * startup.
   */
  reveal<Value>(value: Value): Value | null;
}

/** Maximum size of each cache: strings known to be clean, and secrets. */
const textsMax = 100_000;
/** Fields that hold sentences, in which the patterns for names would take `token: no space left` for a secret. */
const proseFields: ReadonlySet<string> = new Set(['detail', 'text', 'template', 'summary', 'reason', 'why']);
const pseudonymPattern = /secret~[0-9a-f]{12}/g;

/** Reads the state directory's pseudonym key, creating it if missing. Any file content is a valid key. */
export function readPseudonymKey(stateDir: string): Buffer {
  const file = stateFiles(stateDir).nameKey;
  try {
    writeFileSync(file, randomBytes(32), { mode: 0o600, flag: 'wx' });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  }
  return readFileSync(file);
}

/**
 * Creates a pseudonymizer that derives each pseudonym from an HMAC of the secret.
 * @param key private HMAC key; without one, a short password could be brute-forced from its pseudonym
 */
export function createSecretPseudonymizer(key: Buffer): SecretPseudonymizer {
  const harmless = new Set<string>();
  const secrets = new Map<string, string>();
  const replace = (secret: string): string => {
    if (secret.replace(pseudonymPattern, '') === '') return secret;
    const name = `secret~${createHmac('sha256', key).update(secret).digest('hex').slice(0, 12)}`;
    // Reinsert, so that the least recently seen secret is evicted first.
    secrets.delete(name);
    secrets.set(name, secret);
    if (secrets.size > textsMax) secrets.delete(secrets.keys().next().value!);
    return name;
  };
  const hideInWords = (text: string, field: string, safe: string): string => {
    const redacted = withoutSecrets(text);
    if (proseFields.has(field) && redacted === text) return text;
    // A pseudonym replaces one word, after which the redactor would not recognize the rest of a passphrase.
    const hasSpacedValue = redacted.split(' ').length < safe.split(' ').length && !/^id$|Id$/.test(field);
    return hasSpacedValue ? redactName(redacted, replace) : safe;
  };
  const hideText = (text: string, field: string): string => {
    if (harmless.has(text)) return text;
    const safe = redactName(text, replace);
    if (safe !== text) return /\s/.test(text) ? hideInWords(text, field, safe) : safe;
    if (harmless.size >= textsMax) harmless.clear();
    harmless.add(text);
    return text;
  };
  return {
    hide: (value) => changeTexts(value, hideText),
    reveal(value) {
      let isWhole = true;
      const revealed = changeTexts(value, (text) =>
        text.replace(pseudonymPattern, (name) => {
          isWhole &&= secrets.has(name);
          return secrets.get(name) ?? name;
        }),
      );
      return isWhole ? revealed : null;
    },
  };
}

/** Maps every string in plain data. Objects without a changed string keep their identity. */
function changeTexts<Value>(value: Value, change: (text: string, field: string) => string, field = ''): Value {
  if (typeof value === 'string') return change(value, field) as Value;
  if (typeof value !== 'object' || value === null) return value;
  let changed: Record<string, unknown> | null = null;
  for (const key in value) {
    const before = value[key];
    const after = changeTexts(before, change, Array.isArray(value) ? field : key);
    if (after === before) continue;
    changed ??= (Array.isArray(value) ? [...value] : { ...value }) as Record<string, unknown>;
    changed[key] = after;
  }
  return (changed ?? value) as Value;
}

/**
 * Replaces secrets in an inventory. Items found clean are cached by identity, because most of them are reused in the
 * next update.
 */
const partsHiddenBy = memoizeWeak((names: SecretPseudonymizer) => {
  // Items with a secret are rescanned every time, which keeps their pseudonyms in the cache for `reveal`.
  const harmless = new WeakSet<object>();
  const hideItem = (item: unknown) => {
    if (typeof item !== 'object' || item === null) return names.hide(item);
    if (harmless.has(item)) return item;
    const hidden = names.hide(item);
    if (hidden === item) harmless.add(item);
    return hidden;
  };
  const lastHarmless = new Map<string, readonly unknown[]>();
  const hideList = (key: string, list: readonly unknown[]) => {
    const { added } = listChanges(lastHarmless.get(key) ?? [], list);
    if (added.some((item) => hideItem(item) !== item)) return list.map(hideItem);
    lastHarmless.set(key, [...list]);
    return list;
  };
  return memoizeWeak((part: InventoryPart) => {
    const fields = Object.entries(part).map(([key, value]) => [
      key,
      Array.isArray(value) ? hideList(key, value) : names.hide(value),
    ]);
    return fields.every(([key, value]) => value === part[key as keyof InventoryPart])
      ? part
      : (Object.fromEntries(fields) as InventoryPart);
  });
});

const harmlessIdsOf = memoizeWeak((names: SecretPseudonymizer) => {
  const known = new SequenceSet();
  return (id: string): boolean => {
    if (known.has(id)) return true;
    if (names.hide(id) !== id) return false;
    known.add(id);
    return true;
  };
});

/**
 * Replaces secrets in observations. For high-volume metrics and logs, only the entity name is scanned; the monitor
 * redacts log text as it ingests it.
 */
function hideIn(names: SecretPseudonymizer, observations: readonly Observation[]): readonly Observation[] {
  const isHarmless = harmlessIdsOf(names);
  return observations.map((observation) => {
    if (observation.kind === 'inventory') return { ...observation, part: partsHiddenBy(names)(observation.part) };
    if (!('entity' in observation) || observation.kind === 'work') return names.hide(observation);
    const isFrequent = observation.kind === 'metric' || observation.kind === 'resource';
    if (isFrequent && isHarmless(observation.entity.id)) return observation;
    const entity = names.hide(observation.entity);
    if (observation.kind === 'span') return { ...observation, entity, calls: names.hide(observation.calls) };
    return entity === observation.entity ? observation : { ...observation, entity };
  });
}

/** Wraps collectors and actuators so that the agent sees pseudonyms instead of secrets in entity names. */
export function withPseudonymizedSecrets<Parts extends ClusterAdapters>(
  names: SecretPseudonymizer,
  parts: Parts,
): Parts {
  return {
    ...parts,
    collectors: parts.collectors.map((collector) => safeCollector(names, collector)),
    actuators: parts.actuators.map((actuator) => safeActuator(names, actuator)),
  };
}

interface ClusterAdapters {
  readonly collectors: readonly Collector[];
  readonly actuators: readonly Actuator[];
}

/** Wraps the agent API so that secrets in pushed telemetry and operators' commands are replaced with pseudonyms too. */
export function pseudonymizingAgentApi<Api extends AgentApi>(names: SecretPseudonymizer, api: Api): Api {
  return {
    ...api,
    observe: (source, observations, from) => api.observe(source, hideIn(names, observations), from),
    identify: (attributes) => api.identify(names.hide(attributes)),
    submit: (request) => api.submit({ ...request, command: names.hide(request.command) }),
  };
}

function safeCollector(names: SecretPseudonymizer, inner: Collector): Collector {
  return {
    name: inner.name,
    start: (emit, report) => inner.start((batch) => emit(hideIn(names, batch)), report),
    stop: () => inner.stop(),
    latencyMs: inner.latencyMs,
    readFacts: (request, done) =>
      inner.readFacts(names.reveal(request) ?? request, (answer) =>
        done(answer.ok ? { ok: true, observations: hideIn(names, answer.observations) } : answer),
      ),
  };
}

/**
 * Only names get pseudonyms. What the model wrote stays byte for byte: the engine has checked that it holds no secret,
 * and a pseudonym in it must never turn into one.
 */
function withWrittenText(renamed: WrittenActionSpec, original: WrittenActionSpec): WrittenActionSpec {
  if (renamed.name === 'command.run' && original.name === 'command.run') {
    const [{ container }, { command }] = [renamed.params.command, original.params];
    const byHand = container === command.container ? command.byHand : null;
    return { ...renamed, params: { command: { ...command, container, byHand } } };
  }
  if (renamed.name !== 'setting.change' || original.name !== 'setting.change') return renamed;
  const { edit, previous, diff } = original.params.setting;
  return { ...renamed, params: { ...renamed.params, setting: { ...renamed.params.setting, edit, previous, diff } } };
}

const unknownTargetDetail = 'the target has not been in the inventory since the agent started';

/** Wraps an actuator to restore the real entity names before it calls the engine. Pages keep the pseudonyms. */
function safeActuator(names: SecretPseudonymizer, inner: Actuator): Actuator {
  const revealCall = (call: ActionCall): ActionCall | null => {
    const { spec } = call;
    if (spec.name === 'person.page') return call;
    const revealed = names.reveal(call);
    if (spec.name !== 'command.run' && spec.name !== 'setting.change') return revealed;
    return revealed && { ...revealed, spec: withWrittenText(revealed.spec as WrittenActionSpec, spec) };
  };
  return {
    name: inner.name,
    get actions() {
      return inner.actions;
    },
    cleanUp: inner.cleanUp,
    apply(call, done) {
      const revealed = revealCall(call);
      if (revealed !== null) inner.apply(revealed, done);
      else queueMicrotask(() => done(refusedActionResponse(unknownTargetDetail)));
    },
    preflight:
      inner.preflight &&
      ((call, done) => {
        const revealed = revealCall(call);
        if (revealed !== null) inner.preflight?.(revealed, (result) => done(names.hide(result)));
        else queueMicrotask(() => done({ status: 'unknown', detail: unknownTargetDetail }));
      }),
    // Only the object's name is revealed: a pseudonym in a value must not write its secret into the cluster.
    previewPatch:
      inner.previewPatch &&
      (({ object, ...rest }, done) =>
        inner.previewPatch!({ object: names.reveal(object) ?? object, ...rest }, (preview) =>
          done(names.hide(preview)),
        )),
    previewWritten:
      inner.previewWritten &&
      ((request, done) =>
        inner.previewWritten!({ ...request, target: names.reveal(request.target) ?? request.target }, (preview) =>
          done(
            preview.ok
              ? { ok: true, action: withWrittenText(names.hide(preview.action), preview.action) }
              : names.hide(preview),
          ),
        )),
    readBack(call, intendedAtMs, done) {
      const revealed = revealCall(call);
      if (revealed !== null) inner.readBack(revealed, intendedAtMs, done);
      else queueMicrotask(() => done(unknownActionResponse(unknownTargetDetail)));
    },
  };
}
