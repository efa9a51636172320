import { shellSingleQuote } from './command-script.ts';

const commandPath = '/usr/local/sbin/homeostat-command';
const sudoersPath = '/etc/sudoers.d/homeostat';

export interface AgentLogin {
  readonly user: string;
  readonly publicKey: string;
}

/** sshd uses the first entry of a key, so ours would also override one in a later file or in a directory service. */
const checks = String.raw`fail() { echo "homeostat: $*" >&2; exit 1; }
as_user() { script=$1; shift; runuser -u "$user" -- sh -ec "umask 077; cd; $script" sh "$@" </dev/null; }
sshd_setting() { sshd -T -C "user=$user,host=localhost,addr=127.0.0.1" 2>/dev/null </dev/null | sed -n "s/^$1 //p"; }
fingerprint() { echo "$type $key" | ssh-keygen -lf - 2>/dev/null | cut -d' ' -f2; }
# A Match block may name other files for the address that a person comes from.
all_key_files() { grep -Rhis '^[[:space:]]*AuthorizedKeysFile' /etc/ssh/sshd_config /etc/ssh/sshd_config.d | sed 's/^[[:space:]]*[A-Za-z]*[[:space:]=]*//; s/"//g'; }
expand() { sed "s|%h|$home|g; s|%u|$user|g; s|%U|$(id -u "$user")|g; s|%t|$type|g; s|%k|$key|g; s|%f|$(fingerprint)|g"; }
accepted_keys() {
  for file in .ssh/authorized_keys .ssh/authorized_keys2 "$@" $(sshd_setting authorizedkeysfile | expand); do
    as_user 'cat "$1"' "$file" 2>/dev/null || :
    echo
  done
  set -- $(sshd_setting authorizedkeyscommand | expand)
  [ $# -gt 0 ] && [ "$1" != none ] || return 0
  [ $# -gt 1 ] || set -- "$1" "$user"
  timeout 20 runuser -u "$(sshd_setting authorizedkeyscommanduser | expand)" -- "$@" </dev/null 2>/dev/null
}
[ "$(id -u)" = 0 ] || fail 'run this script as root'
[ "$user" = root ] || command -v visudo >/dev/null || fail 'install sudo first. Nothing was changed.'
[ ! -s ${sudoersPath} ] || grep -qF ${commandPath} ${sudoersPath} ||
  fail '${sudoersPath} holds other rules: rename it first. Nothing was changed.'
home=$(getent passwd "$user" | cut -d: -f6)
keys= unread=
[ -z "$home" ] || keys=$(accepted_keys $(all_key_files | expand)) || unread=yes
entries() { printf '%s\n' "$keys" | grep -v '^[[:space:]]*#'; }
if entries | grep -F "$key" | grep -qvF ${commandPath}; then
  fail "this key already logs in as $user, and would lose that login. Nothing was changed." \
    'Create a key for the agent alone (ssh-keygen -t ed25519 -f homeostat), and name it in identityFile.'
fi
if [ -n "$unread" ] && [ "$(printenv HOMEOSTAT_KEY_IS_NEW)" != 1 ] && ! entries | grep -qF "$key"; then
  fail "sshd's AuthorizedKeysCommand failed, so this key may already log in as $user. Nothing was changed." \
    'If no person uses the key, run this script with HOMEOSTAT_KEY_IS_NEW=1.'
fi`;

/** What only the administrator may change. */
const warnings = `warn() { echo "homeostat: warning: $*" >&2; }
is_allowed() {
  patterns=$(sshd_setting "$1" | sed 's/@[^@]*$//'); shift
  for pattern in $patterns; do for name; do case $name in $pattern) return 0 ;; esac; done; done
  [ -z "$patterns" ]
}
is_allowed allowusers "$user" || warn "sshd may refuse $user: add the account to AllowUsers."
is_allowed allowgroups $(id -Gn "$user") || warn "sshd may refuse $user: add the account to a group of AllowGroups."
case $(getent passwd "$user") in
  */nologin | */false) warn "$user has no shell to run the forced command: usermod -s /bin/sh $user" ;;
esac
if entries | grep -F ${commandPath} | grep -qvF "$key"; then
  warn "another key can still run the forced command. If it is retired, remove it from the authorized_keys of $user."
fi`;

/** sudo-rs knows no `requiretty`, and its early versions accept no defaults for one command or user. */
const sudoers = String.raw`for defaults in 'Defaults!${commandPath} !requiretty,' 'Defaults!${commandPath}' Defaults ''; do
  rm -f ${sudoersPath}.new
  [ -n "$defaults" ] || fail 'visudo does not accept the rule for this account. The rules of sudo are unchanged.'
  {
    echo "$defaults env_keep += \"SSH_CONNECTION\""
    grep -sv -e 'env_keep += "SSH_CONNECTION"$' -e "^$user ALL=(root) NOPASSWD: ${commandPath}$" ${sudoersPath} || :
    echo "$user ALL=(root) NOPASSWD: ${commandPath}"
  } >${sudoersPath}.new
  chmod 440 ${sudoersPath}.new
  if visudo -c -f ${sudoersPath}.new >/dev/null 2>&1 </dev/null; then break; fi
done
mv ${sudoersPath}.new ${sudoersPath}
as_user 'sudo -n ${commandPath} poll' >/dev/null ||
  fail "sudo does not let $user run the command. Check that /etc/sudoers includes /etc/sudoers.d, and that no later rule asks for a password."`;

/** Only appends, so that a full disk loses no key, and a link stays a link. */
const authorizedKey = String.raw`as_user 'mkdir -p .ssh
grep -sv "^[[:space:]]*#" .ssh/authorized_keys | grep -qF "$1" || printf "\n%s\n" "$2" >>.ssh/authorized_keys' "$key" "$entry" ||
  fail "$user cannot write to ~/.ssh/authorized_keys. Add this line to it: $entry"
case $(sshd_setting authorizedkeysfile) in
  '' | *.ssh/authorized_keys*) ;;
  *) home=$(getent passwd "$user" | cut -d: -f6)
    [ "$(accepted_keys | grep -cF "$key")" -gt 1 ] ||
      fail "sshd does not read ~/.ssh/authorized_keys here. Add this line to its AuthorizedKeysFile: $entry" ;;
esac`;

/** The shell code that installs a forced command. It checks before it changes anything, and removes no key or rule. */
export function installationScript(forcedCommand: string, { user, publicKey }: AgentLogin): string {
  const [type = '', key = ''] = publicKey.split(' ');
  const forced = `${user === 'root' ? '' : 'sudo -n '}${commandPath} \\"$SSH_ORIGINAL_COMMAND\\"`;
  const entry = `restrict,command="${forced}" ${publicKey} homeostat`;
  return [
    `forced_command() { cat <<'END_OF_COMMAND'\n${forcedCommand}END_OF_COMMAND\n}`,
    ...Object.entries({ user, type, key, entry }).map(([name, value]) => `${name}=${shellSingleQuote(value)}`),
    checks,
    `[ -n "$home" ] || useradd --create-home --shell /bin/sh --password '*' "$user"`,
    `forced_command >${commandPath}.new\nchmod 755 ${commandPath}.new\nmv ${commandPath}.new ${commandPath}`,
    ...(user === 'root' ? [] : [sudoers]),
    authorizedKey,
    warnings,
  ].join('\n');
}
