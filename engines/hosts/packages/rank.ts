import { type PatchUrgency, type PendingUpdate, patchUrgencies } from '../../../model/patching/patch.ts';
import { isVersionAffected, type Vulnerability } from './feeds/osv.ts';
import type { VulnerabilityFeedContent } from './feeds/read-feed.ts';
import type { PackageListing, UnrankedPackageUpdate } from './listing.ts';
import { compareDpkg, compareRpm } from './version-order.ts';

const kernel =
  /^(linux-(image|modules|signed|generic|virtual|lowlatency|aws|azure|gcp|gke|kvm|oracle|oem|raspi)(-|$)|(proxmox|pve)-(default-kernel$|kernel-\d)|raspberrypi-kernel$|kernel(\d+\.\d+)?(-(rt|uek|16k|64k|lt|ml|default|azure))?(-core|-base|-uki-virt|-modules.*)?$)/;
/** Packages that need a reboot, because every process uses them or they are loaded only at boot. */
const loadedAtBoot =
  /^(libc6|glibc|systemd|dbus(-broker|-daemon)?|linux-firmware|(intel|amd64)-microcode|microcode_ctl)$/;

/**
 * At or above this EPSS score (probability of exploitation within 30 days), an update is `high` whatever its severity.
 */
const epssHigh = 0.1;
/** Maximum number of CVEs listed per update, most urgent first. A kernel update can fix hundreds. */
const cvesMax = 20;

/** The names and versions under which advisories may list an update. */
function aliasesOf(
  { package: name, installed, candidate, source }: UnrankedPackageUpdate,
  manager: PackageListing['manager'],
) {
  // Look up both the source and the binary package name. Rocky Linux advisories use the source name; AlmaLinux and Red
  // Hat use the binary name.
  if (manager === 'dnf') return [source, { package: name.split(':')[0]!, installed, candidate }];
  const [, kind, flavor = ''] = /^linux-(signed|meta)(-.+)?$/.exec(source.package) ?? [];
  if (kind === undefined) return [source];
  // Kernel advisories name the `linux` source package, but kernels are installed through signed or meta packages.
  // Convert a meta version such as Ubuntu's 5.15.0.91.88 to the kernel version 5.15.0-91.
  const built = (version: string) => version.replace(/^(\d+\.\d+\.\d+)\.(\d+)\..*/, '$1-$2.9999');
  const sourceName = /^-(amd64|arm64|i386)$/.test(flavor) ? 'linux' : `linux${flavor}`;
  return [{ package: sourceName, installed: built(installed), candidate: built(candidate) }];
}

/** Vulnerabilities that affect the installed version but not the candidate. */
function fixedBy(
  update: UnrankedPackageUpdate,
  { manager, release }: PackageListing,
  feeds: readonly VulnerabilityFeedContent[],
): Vulnerability[] {
  const compare = manager === 'apt' ? compareDpkg : compareRpm;
  return aliasesOf(update, manager).flatMap(({ package: name, installed, candidate }) =>
    feeds
      .flatMap(({ osv }) => osv?.get(`${release}/${name}`) ?? [])
      .filter((one) => isVersionAffected(one, installed, compare) && !isVersionAffected(one, candidate, compare)),
  );
}

function urgencyOf(found: readonly Pick<Vulnerability, 'ids' | 'severity'>[], isSecurity: boolean): PatchUrgency {
  const rated = new Set(found.flatMap(({ ids, severity }) => (severity === null ? [] : ids)));
  // An unrated vulnerability counts as medium.
  const all = found.map(({ ids, severity }) => severity ?? (ids.every((id) => rated.has(id)) ? 'low' : 'medium'));
  return patchUrgencies.findLast((one) => (all as PatchUrgency[]).includes(one)) ?? (isSecurity ? 'medium' : 'none');
}

/** Ranks an update by urgency and priority; docs/reference/rules/vulnerabilities.md explains the rules. */
export function rankPackageUpdate(
  update: UnrankedPackageUpdate,
  listing: PackageListing,
  feeds: readonly VulnerabilityFeedContent[],
): Omit<PendingUpdate, 'firstSeenAtMs'> {
  const advised = update.advisories.map(({ id, severity }) => ({ ids: [id], severity }));
  const found = [...fixedBy(update, listing, feeds), ...advised];
  const cves = [...new Set(found.flatMap(({ ids }) => ids))]
    .filter((id) => /^CVE-\d+-\d+$/.test(id))
    .map((id) => ({
      id,
      isExploited: feeds.some(({ exploited }) => exploited?.has(id)),
      epss: feeds.find(({ epss }) => epss)?.epss?.get(id) ?? -1,
    }))
    .sort((a, b) => Number(b.isExploited) - Number(a.isExploited) || b.epss - a.epss || (a.id < b.id ? 1 : -1));
  const epss = cves.reduce((highest, one) => Math.max(highest, one.epss), -1);
  const urgency = cves[0]?.isExploited ? 'critical' : epss >= epssHigh ? 'high' : urgencyOf(found, update.security);
  const bare = update.package.split(':')[0]!;
  const isKernel = kernel.test(bare);
  const needsReboot = isKernel || loadedAtBoot.test(bare);
  // Urgency dominates the priority: each level is worth a factor of 10. Exploit probability (EPSS) and restart cost
  // weigh less, so they only order updates of equal urgency.
  const risk = 10 ** patchUrgencies.indexOf(urgency) * (1 + Math.max(0, epss));
  const cost = needsReboot ? 4 : Math.min(3, 1 + update.units.length);
  const { package: name, installed, candidate, held, units } = update;
  return {
    package: name,
    installed,
    candidate,
    sourcePackage: update.source.package,
    security: update.security || found.length > 0,
    held,
    isKernel,
    needsReboot,
    units,
    urgency,
    priority: Math.round((100 * risk) / cost) / 100,
    cves: cves.slice(0, cvesMax).map(({ id }) => id),
    epss: epss < 0 ? null : epss,
  };
}
