import type { Profile } from '../../config/profile.ts';
import type { Unwatched } from '../../model/prediction/unwatched.ts';
import type { SurveyedGoal, SurveyedQueue, SurveyedRequests } from '../../model/telemetry/metric-survey.ts';

/** What the scans of all sources say of one stack. Services are referred to by id. */
export interface Stack {
  readonly services: readonly StackService[];
  readonly queues: readonly StackQueue[];
  /** Whether an engine runs the services, and whether a server has their metrics. */
  readonly hasEngine: boolean;
  readonly hasMetrics: boolean;
  /** What can run out in its services without a warning. */
  readonly unwatched?: readonly Unwatched[];
}

export interface StackService {
  readonly id: string;
  /** The shortest name that the configuration can use. */
  readonly name: string;
  readonly ready: number;
  readonly desired: number;
  readonly programs: readonly Profile[];
  /** The base name of its image or executable, if an engine runs it. The name of a profile is preferred. */
  readonly executable?: string | undefined;
  /** The base name of its image, without the tag. */
  readonly image?: string | undefined;
  /** The profiles whose metrics describe it. */
  readonly measuredBy: readonly Profile[];
  readonly dependsOn: readonly string[];
  readonly requests: SurveyedRequests | undefined;
  readonly goals: readonly SurveyedGoal[];
  readonly holdsData: boolean;
  /** An engine runs it, so the agent can act on it. */
  readonly isManaged: boolean;
  /** It belongs to the monitoring or to the cluster itself. */
  readonly isInfrastructure: boolean;
  /** Metrics show that it finishes tasks. */
  readonly isWorker: boolean;
  /** The words of its command and settings that may name a queue. */
  readonly queueHints?: readonly string[];
  /** A trusted SLI counts its work. Absent until the SLIs have been surveyed. */
  readonly hasSli?: boolean;
}

export interface StackQueue extends Omit<SurveyedQueue, 'exporter'> {
  readonly broker: string | undefined;
  /** Empty if they cannot be told. */
  readonly consumers: readonly string[];
  readonly producers: readonly string[];
}

export const serviceNameIn = ({ services }: Stack, id: string): string =>
  services.find((service) => service.id === id)?.name ?? id;
