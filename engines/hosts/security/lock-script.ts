import { accountNamePattern } from '../../../model/security/containment-kinds.ts';
import type { HostCommand } from '../feature.ts';

/** One file per locked account, with whether its password was already locked and its previous expiry date. */
const folder = '/var/lib/homeostat/locked';
const account = { pattern: accountNamePattern };

export const accountLockShellFunctions = `
lock_field() { awk -F: -v name="$1" -v field="$2" '$1 == name { print $field; found = 1 } END { exit !found }' /etc/shadow; }`;

/**
 * Host commands that lock and unlock an account. Locking also expires the account, because `usermod -L` alone would
 * still allow SSH key logins.
 */
export const accountLockCommands: readonly HostCommand[] = [
  {
    name: 'lock',
    access: { changes: "locks and expires any local account except root and the agent's" },
    args: [account],
    script: `expiry=$(lock_field "$1" 8) || refuse "$1 is not a local account"
agent=$(printenv SUDO_UID || id -u)
case $(id -u "$1") in 0 | "$agent") refuse "$1 is root or the account of the agent" ;; esac
if [ ! -e "${folder}/$1" ]; then
  case $(lock_field "$1" 2) in '!'* | '') password=keep ;; *) password=unlock ;; esac
  mkdir -p ${folder} && echo "$password $expiry" >"${folder}/$1" || refuse 'its state cannot be saved'
fi
# usermod could not unlock an empty password again.
if [ -n "$(lock_field "$1" 2)" ]; then usermod -L -e 1 "$1"; else usermod -e 1 "$1"; fi`,
  },
  {
    name: 'unlock',
    access: { changes: 'restores an account that it locked' },
    args: [account],
    script: `[ -e "${folder}/$1" ] || exit 0
read -r password expiry <"${folder}/$1"
if lock_field "$1" 1 >/dev/null; then
  [ "$password" = keep ] || usermod -U "$1" || exit
  [ "$(lock_field "$1" 8)" != 1 ] || chage -E "$(echo "$expiry" | grep . || echo -1)" "$1" || exit
fi
rm "${folder}/$1"`,
  },
];

/** Prints the lock status of each account; password hashes never leave the host. */
export const accountLockStateScript = `
[ ! -d ${folder} ] || for account in $(ls -t ${folder}); do
  expiry=$(lock_field "$account" 8) || continue
  case "$expiry $(lock_field "$account" 2)" in '1 !'* | '1 ') echo "lock $account yes" ;; *) echo "lock $account no" ;; esac
done`;
