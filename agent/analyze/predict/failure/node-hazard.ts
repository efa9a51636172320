import type { ClusterNode } from '../../../../model/inventory.ts';
import { type Statement, statement } from '../../../../model/statement.ts';

/** The event that the node failure model and its challengers predict. */
export const nodeFailureEvent = 'node goes down';

/**
 * True if the node is down. Null if it was removed, cordoned or deliberately powered off, since that says nothing about
 * its health.
 */
export function isNodeDown(node: ClusterNode | undefined): boolean | null {
  if (node === undefined || node.cordoned || node.state === 'parked') return null;
  return node.state === 'not-ready' || node.state === 'unknown';
}

/** Measurements of a node that may precede its failure. */
export interface NodeSymptoms {
  readonly diskErrorsPerMinute: number;
  readonly networkErrorsPerMinute: number;
  /** Number of its instances that exited in the last 30 min, for any reason. */
  readonly instanceEnds: number;
  readonly temperatureCel: number;
  /** Temperature in three minutes if the current rise continues. */
  readonly temperatureAheadCel: number;
}

/**
 * Logistic regression weights for node failure. `base` is the log-odds for a node without symptoms. The others are
 * added per unit of their symptom.
 */
export interface NodeFailureWeights {
  readonly base: number;
  readonly diskErrors: number;
  readonly networkErrors: number;
  readonly instanceEnds: number;
  readonly heat: number;
}

/**
 * Hand-picked initial weights. A healthy node has a 0.1 % chance of failing within 30 min. Tripling the disk error rate
 * roughly doubles the odds, as does each degree above the rated temperature.
 */
export const initialNodeFailureWeights: NodeFailureWeights = {
  base: -7,
  diskErrors: 0.8,
  networkErrors: 0.5,
  instanceEnds: 0.8,
  heat: 0.7,
};

/** Inlet temperature up to which class A2 hardware may run (ASHRAE TC 9.9, "Thermal Guidelines", 2021). */
const ratedInletCel = 35;

/** Degrees above the rated temperature at which the risk stops growing. */
const heatMax = 15;

type Inputs = Readonly<Record<Exclude<keyof NodeFailureWeights, 'base'>, number>>;

function inputsOf(observed: NodeSymptoms): Inputs {
  return {
    diskErrors: Math.log1p(observed.diskErrorsPerMinute),
    networkErrors: Math.log1p(observed.networkErrorsPerMinute),
    instanceEnds: Math.log1p(observed.instanceEnds),
    heat: Math.min(heatMax, Math.max(0, observed.temperatureAheadCel - ratedInletCel)),
  };
}

const names = Object.keys(initialNodeFailureWeights).filter((name) => name !== 'base') as (keyof Inputs)[];

export function nodeFailureProbability(weights: NodeFailureWeights, observed: NodeSymptoms): number {
  const inputs = inputsOf(observed);
  const odds = names.reduce((sum, name) => sum + weights[name] * inputs[name], weights.base);
  return 1 / (1 + Math.exp(-odds));
}

/** Returns up to three symptoms that raise the odds most, strongest first. */
export function nodeFailureReasons(weights: NodeFailureWeights, observed: NodeSymptoms): Statement[] {
  const inputs = inputsOf(observed);
  const symptoms: Readonly<Record<keyof Inputs, Statement>> = {
    diskErrors: statement('disk-errors', { perMinute: observed.diskErrorsPerMinute }),
    networkErrors: statement('network-errors', { perMinute: observed.networkErrorsPerMinute }),
    instanceEnds: statement('instances-ended', { ends: observed.instanceEnds }),
    heat: statement('inlet-heat', { nowCel: observed.temperatureCel, aheadCel: observed.temperatureAheadCel }),
  };
  return names
    .map((name) => ({ name, adds: weights[name] * inputs[name] }))
    .filter(({ adds }) => adds >= oddsMin)
    .sort((a, b) => b.adds - a.adds)
    .slice(0, 3)
    .map(({ name, adds }) => statement('odds-times', { symptom: symptoms[name], times: Math.exp(adds) }));
}

/** Minimum log-odds that a symptom must add to be listed as a reason. */
const oddsMin = 0.1;
const learningRate = 0.05;
/** Maximum change of a weight in one update. Symptom weights also never become negative. */
const stepMax = 0.5;

/** One gradient step of logistic regression on the log-loss of the observed outcome. */
export function updateNodeFailureWeights(
  weights: NodeFailureWeights,
  observed: NodeSymptoms,
  failed: boolean,
): NodeFailureWeights {
  const inputs = inputsOf(observed);
  const error = Number(failed) - nodeFailureProbability(weights, observed);
  const step = (input: number) => Math.max(-stepMax, Math.min(stepMax, learningRate * error * input));
  const next = (name: keyof Inputs) => Math.max(0, weights[name] + step(inputs[name]));
  return {
    base: weights.base + step(1),
    diskErrors: next('diskErrors'),
    networkErrors: next('networkErrors'),
    instanceEnds: next('instanceEnds'),
    heat: next('heat'),
  };
}
