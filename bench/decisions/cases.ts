import { pairCases } from './pairs.ts';
import { recordingCases } from './recordings.ts';
import type { DecisionCase } from './rows.ts';
import { scenarioCases } from './scenarios.ts';

export const decisionCases = (): DecisionCase[] => [...scenarioCases(), ...pairCases(), ...recordingCases()];
