import { phrase } from '../../../../model/messages/language.ts';
import { type Statement, templated } from '../../../../model/statement.ts';
import { formatNameList } from '../cause.ts';
import type { DiagnosisSubject } from '../subject.ts';
import type { SpecRule } from './explanation.ts';

/** A container's mounts with their volumes, the deepest first. */
export const containerMountsOf = ({ container, spec }: DiagnosisSubject) =>
  (container?.volumeMounts ?? [])
    .flatMap((mount) => {
      const volume = spec.volumes?.find(({ name }) => name === mount.name);
      return volume && mount.name !== 'kube-api-access'
        ? { ...mount, mountPath: mount.mountPath.replace(/\/$/, ''), volume }
        : [];
    })
    .sort((a, b) => b.mountPath.length - a.mountPath.length);

type Mount = ReturnType<typeof containerMountsOf>[number];

/** The files of a ConfigMap's or Secret's volume; undefined if they are unknown. */
const filesOf = ({ configMaps }: DiagnosisSubject, { volume: { configMap, secret } }: Mount) =>
  (configMap ?? secret)?.items?.map(({ path }) => path) ??
  configMaps.find(({ ref }) => ref.name === configMap?.name)?.map.keys;

const projectionOf = ({ volume }: Mount) => volume.configMap ?? volume.secret ?? volume.projected ?? volume.downwardAPI;

type Sentences = readonly [why: Statement, fix: string];

function missingFile(subject: DiagnosisSubject, mount: Mount, path: string, line: string): Sentences | null {
  const { name, mountPath, subPath, volume } = mount;
  const files = filesOf(subject, mount);
  const has = (file: string) => files?.some((one) => `${one}/`.startsWith(`${file}/`));
  if (subPath && files && !has(subPath))
    return [
      templated(
        phrase('subPath {0} is not a key of volume {1} ({2}), so an empty directory is mounted'),
        subPath,
        name,
        formatNameList(files),
      ),
      phrase('Set subPath to the key that holds the file'),
    ];
  if (subPath) return null;
  const useSubPath = phrase('Check the path. To add one file to a directory, mount it with subPath');
  if (path === mountPath)
    return /(is|not) a directory|EISDIR/i.test(line)
      ? [templated(phrase('Volume {0} is mounted without subPath, so {1} is a directory'), name, path), useSubPath]
      : null;
  if (has(path.slice(mountPath.length + 1))) return null;
  const source = volume.configMap
    ? `${name} (ConfigMap ${volume.configMap.name}: ${formatNameList(files ?? ['?'])})`
    : name;
  return [
    templated(
      phrase('{0} is not in volume {1}, which is mounted over {2} and hides any files that the image has there'),
      path,
      source,
      mountPath,
    ),
    useSubPath,
  ];
}

function deniedAccess({ container, spec }: DiagnosisSubject, mount: Mount): Sentences | null {
  const projection = projectionOf(mount);
  if (projection)
    return [
      templated(
        phrase('The files of volume {0} belong to root and have defaultMode {1}'),
        mount.name,
        `0${(projection.defaultMode ?? 0o644).toString(8)}`,
      ),
      phrase(
        'Check defaultMode, which is decimal without a leading 0: an executable needs 0755, and a private file 0440 with fsGroup',
      ),
    ];
  const user = container?.securityContext?.runAsUser ?? spec.securityContext?.runAsUser;
  if (!user || spec.securityContext?.fsGroup !== undefined || !mount.volume.persistentVolumeClaim) return null;
  return [
    templated(
      phrase('It runs as user {0}, and no fsGroup gives that user access to volume {1}'),
      `${user}`,
      mount.name,
    ),
    phrase('Check the owner of the files, or set securityContext.fsGroup'),
  ];
}

function readOnlyPath({ container }: DiagnosisSubject, mount: Mount | undefined, path: string): Sentences | null {
  const advice = phrase('Let it write to a writable volume, such as an emptyDir');
  if (mount === undefined)
    return container?.securityContext?.readOnlyRootFilesystem
      ? [templated(phrase('readOnlyRootFilesystem is set, and {0} is on no volume'), path), advice]
      : null;
  if (projectionOf(mount))
    return [
      templated(
        phrase('{0} is on volume {1}, and ConfigMap and Secret volumes are always read-only'),
        path,
        mount.name,
      ),
      advice,
    ];
  return mount.readOnly || mount.volume.persistentVolumeClaim?.readOnly
    ? [
        templated(phrase('Volume {0} is mounted with readOnly'), mount.name),
        phrase('Remove readOnly only if the container is meant to write there'),
      ]
    : null;
}

function explainPath(
  subject: DiagnosisSubject,
  mount: Mount | undefined,
  path: string,
  line: string,
): Sentences | null {
  if (/read-only file|EROFS/i.test(line)) return readOnlyPath(subject, mount, path);
  if (mount === undefined) return null;
  if (/permission denied|EACCES|too open|world access/i.test(line)) return deniedAccess(subject, mount);
  if (/not empty|lost\+found/.test(line) && path === mount.mountPath && !mount.subPath)
    return [
      templated(phrase('{0} is the root of a volume, where a new file system has lost+found'), path),
      phrase('If the volume holds no data yet, use a subdirectory or subPath'),
    ];
  return /no such file|ENOENT|not found|cannot find|(is|not) a directory|EISDIR/i.test(line)
    ? missingFile(subject, mount, path, line)
    : null;
}

/** Resolves each path in an error to the mount that serves it. */
export const mountRule: SpecRule = ({ subject, text, cause }) => {
  const mounts = containerMountsOf(subject);
  // A read of a directory fails after the open, so the error often has no path.
  const fileMounts = mounts.map(({ mountPath }) => mountPath).filter((one) => /\w\.\w{2,}$/.test(one));
  for (const line of text.split('\n'))
    for (const path of line.match(/(?<![\w/:.]|GET |POST )\/[\w./+-]*\w/g)?.reverse() ??
      (/is a directory|EISDIR/i.test(line) ? fileMounts : [])) {
      const mount = mounts.find(({ mountPath }) => `${path}/`.startsWith(`${mountPath}/`));
      const found = explainPath(subject, mount, path, line);
      if (found === null) continue;
      return {
        why: templated('{0}. {1}', cause.summary, found[0]),
        field: mount
          ? subject
              .fields('container.volumeMounts.mountPath')
              .find(({ value }) => value.replace(/\/$/, '') === mount.mountPath)
          : subject.fields('container.securityContext.readOnlyRootFilesystem')[0],
        fix: { text: templated(found[1]) },
      };
    }
  return null;
};
