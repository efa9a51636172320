import { createHash } from 'node:crypto';
import { access, constants } from 'node:fs/promises';
import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Config } from '../../config/config.ts';
import type { CustomModelEntry, MlflowConfig, RetrainConfig } from '../../config/models.ts';
import { t } from '../../model/messages/language.ts';
import type { OwnModelRecord } from '../../model/prediction/own-model.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { DoctorFindingBuilder, fixHintForConfigKeys } from '../../net/service-check.ts';
import { sendToReceiver } from '../../notifiers/send.ts';
import { isSameRegistryVersion, MlflowClient, ModelRegistryError } from './mlflow.ts';

const checkWithinMs = 60_000;

/**
 * For `homeostat doctor`: resolves each model alias and downloads its file. Writes nothing and starts no retraining.
 * @param records the models that the agent has loaded, if known
 */
export async function checkCustomModels(
  { models, mlflow, retrain }: Config,
  records: readonly Pick<OwnModelRecord, 'name' | 'loaded' | 'invalid'>[],
): Promise<IntegrationCheckFinding[]> {
  const findings = await Promise.all([
    ...models.map((entry) => {
      const record = records.find(({ name }) => name === entry.name);
      return entry.registry ? checkRegistered(entry, mlflow!, record) : checkFile(entry, record);
    }),
    retrain ? checkWebhook(retrain) : [],
  ]);
  return findings.flat().map((finding) => ({ ...finding, says: escapeForDisplay(finding.says, 500) }));
}

type Known = Pick<OwnModelRecord, 'loaded' | 'invalid'> | undefined;

async function checkFile({ name, file }: CustomModelEntry, record: Known): Promise<IntegrationCheckFinding[]> {
  const service = new DoctorFindingBuilder('models', `models.${name}`);
  return service.run(service.key('file'), async () => {
    await access(file!, constants.R_OK);
    return record?.invalid ? service.fail(record.invalid.detail, fixHintForConfigKeys(file!)) : service.ok(file!);
  });
}

function checkRegistered(
  { name, registry }: CustomModelEntry,
  config: MlflowConfig,
  record: Known,
): Promise<IntegrationCheckFinding[]> {
  const service = new DoctorFindingBuilder('mlflow', `models.${name}`);
  const { model, alias, path } = registry!;
  const check = async (): Promise<IntegrationCheckFinding> => {
    const mlflow = new MlflowClient(config, AbortSignal.timeout(checkWithinMs));
    const version = await mlflow.resolve(model, alias);
    const hash = createHash('sha256');
    for await (const chunk of mlflow.download(version, path)) hash.update(chunk);
    const sha256 = hash.digest('hex');
    const known = record?.loaded.find((one) => isSameRegistryVersion(one.registry, version));
    const fix = t`register a new version, and move the alias to it`;
    if (known !== undefined && known.sha256 !== sha256)
      return service.fail(t`version ${version.version} was overwritten after it was loaded as ${known.model}`, fix);
    if (record?.invalid && isSameRegistryVersion(record.invalid.registry, version))
      return service.fail(record.invalid.detail, fix);
    return service.ok(t`${model}@${alias} is version ${version.version}, SHA-256 ${sha256.slice(0, 8)}`);
  };
  const explained = (error: Error) => {
    if (error instanceof ModelRegistryError) return service.fail(error.message, error.fix);
    throw error;
  };
  return service.run(service.key('url'), () => check().catch(explained));
}

/**
 * Uses OPTIONS, because a POST would start a training run. Many working receivers reject OPTIONS, so only a 401 is a
 * definite failure.
 */
function checkWebhook(config: RetrainConfig): Promise<IntegrationCheckFinding[]> {
  const service = new DoctorFindingBuilder('retrain');
  return service.run(service.key('url'), async () => {
    const { status } = await sendToReceiver(config, config.url, { method: 'OPTIONS', bytesMax: 0 });
    const message = t`${new URL(config.url).host} answered OPTIONS with ${status}`;
    return status === 401
      ? service.fail(message, fixHintForConfigKeys(...['tokenFile', 'user', 'headers'].map(service.key)))
      : service.ok(message);
  });
}
