import type { RebootObstacle } from '../../model/cluster/host-services.ts';

/**
 * Prints one line for each reason not to reboot. `systemctl --check-inhibitors=yes` would not do: it needs systemd 248,
 * cannot be asked in advance, and also refuses whenever somebody is logged in.
 */
export const rebootObstaclesFunction = String.raw`system_initramfs() { ls -d "/boot/initrd.img-$1" "/boot/initramfs-$1.img" "/boot/initrd-$1" 2>/dev/null | head -n 1; }
system_reboot_obstacles() (
  set +f
  for lock in /run/systemd/inhibit/*; do
    [ -f "$lock" ] || continue
    if locks=$(timeout 2 busctl call org.freedesktop.login1 /org/freedesktop/login1 org.freedesktop.login1.Manager ListInhibitors 2>/dev/null); then
      printf '%s\n' "$locks" | sed 's/\\[\\"]//g' |
        awk -F'"' '{ for (i = 2; i < NF; i += 8) if ($i ~ /shutdown/ && $(i + 6) ~ /^block/) print "inhibitor", $(i + 2) " (" $(i + 4) ")" }'
    else
      grep -rl '^MODE=block' /run/systemd/inhibit | xargs -r grep -l '^WHAT=.*shutdown' | xargs -r sed -n 's/^WHO=/inhibitor /p'
    fi
    break
  done
  newest=$(ls /boot 2>/dev/null | sed -n '/rescue/d; /\.\(old\|bak\|sig\|signed\|dpkg-.*\)$/d; s/^vmlinu[xz]-\([0-9]\)/\1/p' | sort -V | tail -n 1)
  [ -n "$newest" ] && [ ! -s "$(system_initramfs "$newest")" ] || exit 0
  # Some hosts boot without one.
  running=$(uname -r)
  [ ! -e "/boot/vmlinuz-$running" ] || [ -n "$(system_initramfs "$running")" ] || exit 0
  if ls /boot | grep -q ^initr || command -v update-initramfs >/dev/null || command -v dracut >/dev/null; then echo "no-initramfs $newest"; fi
)`;

export function parseRebootObstacles(lines: readonly string[]): RebootObstacle[] {
  return (['no-initramfs', 'inhibitor'] as const).flatMap((kind) => {
    const line = lines.find((one) => one.startsWith(`${kind} `));
    return line === undefined ? [] : { kind, detail: line.slice(kind.length + 1, 200) };
  });
}
