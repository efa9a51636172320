import { growingResources } from '../../agent/monitor/resources/growing.ts';
import type { LanguageModelRequest, LanguageModelResponse } from '../../agent/ports.ts';
import type { Profile } from '../../config/profile.ts';
import { recognize } from '../../config/profile-recognition.ts';
import { limitedResources } from '../../model/prediction/limit.ts';
import { resourceMetric } from '../../model/prediction/resource.ts';
import { dayMs, hourMs } from '../../model/time.ts';
import { literalPattern } from '../drafts/profile/claim.ts';
import { type LimitQuestion, limitInReply, requestAboutLimit } from './ask-about-limit.ts';
import type { LimitDrafts } from './limit-drafts.ts';
import type { SampledAgent } from './ports.ts';
import type { KnownWorkload } from './workload-reader.ts';

export type AskModel = (topic: string, request: LanguageModelRequest) => Promise<LanguageModelResponse>;

/** Most of the day's budget is left for incidents. */
const questionsPerDayMax = 20;
const retryMs = hourMs;
const baseImage = /^(alpine|busybox|debian|ubuntu|fedora|centos|rockylinux|ubi\d*|ruby|php|perl|rust|base|app|sha256)$/;

/** Asks the model, once for each program and resource, what limits a growth of which no profile knows. */
export class LimitQuestions {
  readonly #ask: AskModel;
  readonly #drafts: LimitDrafts;
  readonly #triedAtMs = new Map<string, number>();

  constructor(ask: AskModel, drafts: LimitDrafts) {
    this.#ask = ask;
    this.#drafts = drafts;
  }

  /**
   * Asks at most one question.
   * @throws if its answer cannot be kept
   */
  async askNext(agent: SampledAgent, workloads: Iterable<KnownWorkload>, nowMs: number): Promise<void> {
    for (const [key, atMs] of this.#triedAtMs) if (Math.abs(nowMs - atMs) > dayMs) this.#triedAtMs.delete(key);
    if (this.#triedAtMs.size >= questionsPerDayMax) return;
    for (const workload of workloads)
      for (const question of openQuestionsOf(agent, workload, nowMs)) {
        const image = ownImageOf(agent.monitor.programs.profiles, question);
        const [program, { resource, workloadId }] = [image ?? question.workloadId, question];
        const key = `${program} ${resource}`;
        if (nowMs - (this.#triedAtMs.get(key) ?? -Infinity) < retryMs || this.#drafts.hasAsked(program, resource))
          continue;
        this.#triedAtMs.set(key, nowMs);
        const answer = await this.#ask(`limit of ${key}`, requestAboutLimit(question));
        const entry = answer.ok ? limitInReply(question, answer.reply) : null;
        if (entry === null) return;
        return this.#drafts.keep(program, resource, {
          version: 1,
          description: `What limits ${resource} in ${program}`,
          draft: { workloads: [workloadId], model: answer.model },
          limits: [{ ...entry, ...(image !== undefined && { programs: [literalPattern(image)] }) }],
        });
      }
  }
}

/** The image of a runtime or a distribution holds any program, so an answer then concerns only its workload. */
function ownImageOf(profiles: readonly Profile[], { programs: [image] }: LimitQuestion): string | undefined {
  const isShared =
    !image || baseImage.test(image) || recognize(profiles, { programs: [image] }).some((one) => one.embedded);
  return isShared ? undefined : image;
}

function openQuestionsOf({ monitor, analysis }: SampledAgent, workload: KnownWorkload, nowMs: number): LimitQuestion[] {
  const { id: workloadId, programs, settings, described, instanceIds } = workload;
  if (settings === null) return [];
  return instanceIds.flatMap((id) => {
    const entity = { kind: 'instance', id } as const;
    const listed = analysis.resources.listed.values().filter((track) => track.entity.id === id && !track.isQueried);
    const growing = [
      ...growingResources(monitor, entity, nowMs).filter(({ isLasting }) => isLasting),
      ...listed.map(({ type, part }) => ({ name: type.name, part })),
    ];
    return growing.flatMap(({ name, part }) => {
      const resource = limitedResources.find((known) => known === name && !described.has(known));
      const usage = monitor.quantities.of(entity).get(resourceMetric(name, part));
      return resource && usage
        ? { workloadId, programs, resource, used: usage.used, given: usage.given, settings }
        : [];
    });
  });
}
