import type { ContainerInspectInfo } from 'dockerode';
import { type DockerActionCall, sendDockerMutation } from '../action-call.ts';
import { dockerErrorMessage, dockerErrorStatus, nullIfNotFound } from '../client.ts';
import { createOptionsOf, extraNetworksOf, withoutUnsupportedSettings } from '../clone.ts';
import {
  type ContainerSettings,
  composeDefinitionOf,
  containerImageNameOf,
  containerInstanceIdOf,
  containerWorkloadIdOf,
  dockerComposeLabels,
  homeostatContainerLabels,
  lastingNameOf,
  otherFilesMark,
  withLabels,
  writingActionOf,
} from '../container.ts';
import { asWrittenAt, ownerIdOf, type TarFile, tarArchiveOf } from '../tar-files.ts';
import { finishCollidedDeploy } from './collided-deploy.ts';
import { isOfLifetime, missingBindSourceOf, readCopiedFiles, surveyOf } from './copied-files.ts';
import { keepingOf } from './discard.ts';
import { interimName } from './interim-names.ts';
import { movedToHost } from './peers.ts';
import { patiently, type SwapPair, type SwapResult, settleSwap } from './swap.ts';

/** A container that is to run. */
interface WantedContainer {
  readonly settings: ContainerSettings;
  /** The container that it replaces. */
  readonly old?: ContainerInspectInfo;
  /** Without `old`, a replica whose copied files it gets. */
  readonly sibling?: ContainerInspectInfo | undefined;
}

interface Blueprint extends WantedContainer {
  readonly files: readonly TarFile[];
}

/**
 * The one way in which the agent creates containers. The call's deadline holds back only the first write; from then on,
 * the work is finished or reversed.
 * @param wanted a container, and then those in its namespaces
 * @throws before anything has changed, or if the engine permits neither end
 */
export async function putContainers(call: DockerActionCall, wanted: readonly WantedContainer[]): Promise<SwapResult> {
  const possible = await Promise.all(wanted.map((container) => checked(call, container)));
  await call.preflight?.stopBeforeWrite();
  const blueprints = await Promise.all(possible.map((container) => withFiles(call, container)));
  return sendDockerMutation(call, async () => {
    const swap: SwapPair[] = [];
    const beganAtMs = Date.now();
    try {
      for (const blueprint of blueprints) await prepare(call, blueprint, swap);
    } catch (error) {
      if (swap.length === 0 && (dockerErrorStatus(error) ?? 500) < 500) throw error;
      call.sent.count += 1;
      const unanswered = blueprints[swap.length];
      if (unanswered) swap.push(await findPrepared(call, unanswered));
      return settleSwap(call.docker, swap, dockerErrorMessage(error));
    }
    // With more than one request sent, no later error counts as a refusal.
    call.sent.count += 1;
    const settling = settleSwap(call.docker, swap, call.whyNotWrite?.(true) ?? undefined);
    const isFinished = await settling.then(
      ({ end }) => end === 'finished',
      () => false,
    );
    const old = isFinished ? undefined : wanted[0]?.old;
    const detail = old && (await finishCollidedDeploy(call, containerWorkloadIdOf(old), beganAtMs));
    return detail ? { end: 'reversed', detail } : settling;
  });
}

/** Checks what the container needs on the host, and pins its image if the tag has moved or was removed. */
async function checked({ docker, copiesOf }: DockerActionCall, wanted: WantedContainer): Promise<WantedContainer> {
  const { settings, old } = wanted;
  const [id, name] = [containerInstanceIdOf(settings), containerImageNameOf(settings)];
  const lost = old || wanted.sibling ? [] : copiesOf(containerWorkloadIdOf(settings)).paths;
  if (lost.length > 0)
    throw new Error(`${id} had copied files that no container has now (${lost.join(', ')}); run docker compose up`);
  const gone = missingBindSourceOf(settings) ?? (old && missingBindSourceOf(old));
  if (gone) throw new Error(`${id} mounts ${gone}, which no longer exists; restore that path first`);
  const [tagged, exact] = await Promise.all(
    [name, settings.Image ?? name].map((image) => docker.getImage(image).inspect().catch(nullIfNotFound)),
  );
  if (!exact)
    throw new Error(
      `the earlier image of ${name} is no longer on this host; pull or build it, and deploy it yourself. ` +
        `To keep it next time, run before the deploy: docker tag ${name} ${name.replace(/(:[^/]*|@.*)$/, '')}:last-good`,
    );
  const isPinned = tagged?.Id !== exact.Id;
  const labelled = withLabels(await withoutUnsupportedSettings(docker, settings), {
    [homeostatContainerLabels.image]: isPinned ? name : undefined,
  });
  return { ...wanted, settings: { ...labelled, Config: { ...labelled.Config, Image: isPinned ? exact.Id : name } } };
}

async function withFiles(call: DockerActionCall, wanted: WantedContainer): Promise<Blueprint> {
  const { docker, signal, copiesOf } = call;
  const { settings, old, sibling: source = old } = wanted;
  const withOlder = source?.Image === settings.Image;
  const files = source
    ? await readCopiedFiles(source, { docker, signal, withOlder, withFolders: true, known: surveyOf(call, source) })
    : [];
  // Compose may have given a file to the container's user, and another user could not read it.
  const owned = source?.Config.User !== settings.Config.User && files.find((file) => ownerIdOf(file) !== 0);
  if (owned)
    throw new Error(`the copied file ${owned.name} may need another owner under that user; deploy it yourself`);
  const definition = composeDefinitionOf(settings);
  const isOfOtherDeploy = old && definition && definition !== composeDefinitionOf(old);
  if (!isOfOtherDeploy || !copiesOf(containerWorkloadIdOf(settings)).haveChanged) return { ...wanted, files };
  const marked = withLabels(settings, { [dockerComposeLabels.configHash]: definition + otherFilesMark });
  return { ...wanted, settings: marked, files };
}

/** Creates a container under an interim name, adds it to `swap`, and gives it its networks and files. */
async function prepare(call: DockerActionCall, blueprint: Blueprint, swap: SwapPair[]): Promise<void> {
  const { docker, actionId } = call;
  const { old = null, sibling: source = old } = blueprint;
  const [host] = swap;
  const keeping = old ? keepingOf(call, old) : undefined;
  const { writtenBy, returned } = homeostatContainerLabels;
  const marked = withLabels(blueprint.settings, { [writtenBy]: actionId, [returned]: keeping && 'true' });
  const settings = host?.old && host.next ? movedToHost(marked, host.old, host.next.Id) : marked;
  const name = lastingNameOf(settings);
  const interim = interimName('new', name);
  const created = await docker.createContainer({ ...createOptionsOf(settings), name: interim, ...patiently() });
  swap.push({ name, old, next: { Id: created.id, Name: `/${interim}` }, keeping });
  for (const [network, EndpointConfig] of extraNetworksOf(settings))
    await docker.getNetwork(network).connect({ Container: created.id, EndpointConfig, ...patiently() });
  // With its first date, a copy would pass for an unpacked file at the next replacement, and be left behind.
  const files = blueprint.files.map((file) =>
    source && isOfLifetime(file.writtenAtMs, source) ? asWrittenAt(file, Date.now()) : file,
  );
  if (files.length > 0) await created.putArchive(tarArchiveOf(files), { path: '/', ...patiently() });
}

/** A request to create a container may have taken effect although it failed. */
async function findPrepared({ docker, actionId }: DockerActionCall, { settings, old }: Blueprint): Promise<SwapPair> {
  const name = lastingNameOf(settings);
  const found = await docker.getContainer(interimName('new', name)).inspect(patiently()).catch(nullIfNotFound);
  return { name, old: old ?? null, next: found && writingActionOf(found) === actionId ? found : null };
}

/** @throws if a volume was deleted, because the engine would create an empty one in its place */
export async function requireVolumes({ docker }: DockerActionCall, mounts: ContainerSettings['Mounts']): Promise<void> {
  const check = async (name: string) => {
    if ((await docker.getVolume(name).inspect().catch(nullIfNotFound)) === null)
      throw new Error(`the volume ${name} was deleted; restore its data, and deploy the service yourself`);
  };
  await Promise.all(mounts.filter(({ Type }) => Type === 'volume').map(({ Name = '' }) => check(Name)));
}
