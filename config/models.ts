import { z } from 'zod';
import { phrase } from '../model/messages/language.ts';
import { certAndKeyRefinement, credentialSettings, outboundSettingsWithTimeout } from './outbound.ts';
import { isObjectValue } from './slo.ts';
import { bytesSchema, configHttpUrlSchema, durationMsSchema } from './units.ts';

/**
 * Settings for user-supplied models: `models`, `mlflow` and `retrain` in `homeostat.yaml`
 * (docs/integrations/own-models.md).
 */

const alias = z.string().regex(/^[\w-]{1,255}$/, phrase('is not an MLflow alias: use letters, digits, _ and -'));

const atLeast = (minMs: number, hint: string) =>
  durationMsSchema.refine((ms) => ms >= minMs, { message: phrase('is too short'), params: { hint } });

const registry = z
  .strictObject({
    model: z.string().min(1).max(256).describe('name of the registered model'),
    alias: alias.describe('alias to follow; its version is loaded as a challenger'),
    path: z
      .string()
      .min(1)
      .optional()
      .describe('path of the ONNX file in the version’s artifacts; default: from its `MLmodel`'),
    promoteAlias: alias.optional().describe('alias that is set on a version when it is promoted; default: none'),
  })
  .refine(({ alias: followed, promoteAlias }) => followed !== promoteAlias, {
    message: phrase('`promoteAlias` must differ from `alias`'),
    params: { hint: 'alias: candidate, promoteAlias: champion' },
    when: isObjectValue,
  });

const shared = {
  name: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]{0,39}$/)
    .describe('name shown by `models ls`'),
  file: z.string().min(1).optional().describe('ONNX file, loaded again when it changes'),
  registry: registry.optional().describe('a model in the MLflow registry, instead of `file`'),
};

const model = z
  .discriminatedUnion('task', [
    z.strictObject({
      task: z.literal('forecast'),
      ...shared,
      minutes: z.int().min(1).max(10_080).default(60).describe('length of its input window, in minutes'),
      metrics: z
        .array(z.string().min(1).max(200))
        .min(1)
        .optional()
        .describe('the metrics that it forecasts; default: all'),
    }),
    z.strictObject({ task: z.literal('failure'), ...shared }),
  ])
  .refine(({ file, registry: registered }) => (file === undefined) !== (registered === undefined), {
    message: phrase('needs either `file` or `registry`'),
    params: { hint: 'file: ./orders.onnx | registry: { model: orders, alias: candidate }' },
    when: isObjectValue,
  });

export const customModelSettings = {
  models: z
    .array(model)
    .max(8)
    .default([])
    .describe('ONNX models as challengers; their keys are in docs/integrations/own-models.md'),
  mlflow: z
    .strictObject({
      url: configHttpUrlSchema.describe('the tracking server, with its path prefix if it has one'),
      every: atLeast(5_000, phrase('at least 5s')).default(60_000).describe('polling interval for aliases'),
      verifyEvery: atLeast(60_000, phrase('at least 1m'))
        .default(600_000)
        .describe('how often loaded versions are downloaded again, to notice an overwritten artifact'),
      sizeMax: bytesSchema.default(64 * 2 ** 20).describe('maximum size of an ONNX file'),
      report: z.boolean().default(true).describe('write verdicts to version tags, and scores to run metrics'),
      ...outboundSettingsWithTimeout,
      ...credentialSettings,
    })
    .refine(...certAndKeyRefinement)
    .optional()
    .describe('the MLflow server of `models[].registry`'),
  retrain: z
    .strictObject({
      url: configHttpUrlSchema.describe(
        'receives a JSON request when a series drifts, or when one of your models is demoted',
      ),
      minInterval: atLeast(600_000, phrase('at least 10m'))
        .default(21_600_000)
        .describe('minimum time between two requests for one model'),
      ...outboundSettingsWithTimeout,
      ...credentialSettings,
    })
    .refine(...certAndKeyRefinement)
    .optional()
    .describe('webhook that starts the retraining of a model in `models`'),
};

export type CustomModelSettings = Readonly<z.output<z.ZodObject<typeof customModelSettings>>>;
export type CustomModelEntry = CustomModelSettings['models'][number];
export type MlflowConfig = NonNullable<CustomModelSettings['mlflow']>;
export type RetrainConfig = NonNullable<CustomModelSettings['retrain']>;

/** Cross-checks the `models`, `mlflow` and `retrain` blocks. Only a model from a registry needs a name of its own. */
export function checkCustomModelSettings({ models, mlflow, retrain }: CustomModelSettings) {
  const unserved = mlflow === undefined ? models.findIndex((entry) => entry.registry !== undefined) : -1;
  if (unserved >= 0) {
    const hint = 'mlflow: { url: https://mlflow.example.com }';
    return { path: ['models', unserved, 'registry'], message: phrase('needs an `mlflow` block'), hint };
  }
  const repeated = models.findIndex(
    (entry) => entry.registry && models.some((one) => one !== entry && one.name === entry.name),
  );
  if (repeated >= 0)
    return { path: ['models', repeated, 'name'], message: phrase('is used by two models'), hint: null };
  if (retrain === undefined || models.length > 0) return null;
  return { path: ['retrain'], message: phrase('needs an entry in `models` to retrain'), hint: null };
}
